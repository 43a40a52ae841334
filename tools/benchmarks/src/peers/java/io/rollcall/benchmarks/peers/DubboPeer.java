package io.rollcall.benchmarks.peers;

import io.rollcall.benchmarks.pick.Fleet;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.dubbo.common.URL;
import org.apache.dubbo.rpc.Invocation;
import org.apache.dubbo.rpc.Invoker;
import org.apache.dubbo.rpc.Result;
import org.apache.dubbo.rpc.RpcInvocation;
import org.apache.dubbo.rpc.cluster.LoadBalance;

/** The adapter for Dubbo's load balancers. */
final class DubboPeer {

    private DubboPeer() {}

    static Peer of(LoadBalance balance, int n) {
        List<Invoker<Object>> invokers = IntStream.range(0, n)
                .<Invoker<Object>>mapToObj(i -> new Target(url(i)))
                .toList();
        Invocation invocation = new RpcInvocation("call", Fleet.SERVICE, "", new Class<?>[0], new Object[0]);
        URL consumer = url(0);
        return () -> balance.select(invokers, consumer, invocation);
    }

    private static URL url(int i) {
        return URL.valueOf("dubbo://" + Fleet.host(i) + ":8080/" + Fleet.SERVICE + "?weight=" + Fleet.weight(i));
    }

    private record Target(URL url) implements Invoker<Object> {
        @Override
        public Class<Object> getInterface() {
            return Object.class;
        }

        @Override
        public Result invoke(Invocation invocation) {
            throw new UnsupportedOperationException("This invoker is only used for picks and cannot be called");
        }

        @Override
        public URL getUrl() {
            return url;
        }

        @Override
        public boolean isAvailable() {
            return true;
        }

        @Override
        public void destroy() {}
    }
}
