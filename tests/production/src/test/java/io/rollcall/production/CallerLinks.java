package io.rollcall.production;

import static io.rollcall.production.Waits.waitFor;

import io.rollcall.mock.net.TcpProxy;
import java.net.InetSocketAddress;
import java.util.List;

/**
 * The network between the caller and the two nodes of a registry. The caller chooses a node at random, and these
 * proxies reveal its choice, so that a fault never hits an unused node.
 */
final class CallerLinks implements AutoCloseable {
    private final List<Integer> nodePorts;
    private final List<TcpProxy> proxies;

    CallerLinks(List<Integer> nodePorts) {
        this.nodePorts = nodePorts;
        this.proxies = nodePorts.stream()
                .map(port -> TcpProxy.to(new InetSocketAddress("127.0.0.1", port)))
                .toList();
    }

    /** Returns the address of a node. Only the caller uses the proxies. */
    String address(int node, boolean forCaller) {
        return "127.0.0.1:" + (forCaller ? proxies.get(node).address().getPort() : nodePorts.get(node));
    }

    /** Returns the index of the node that gets the caller's next request. */
    int findUsedNode() {
        long initialLead = leadOfFirstNode();
        long newLead = waitFor("a request from the caller").until(this::leadOfFirstNode, lead -> lead != initialLead);
        return newLead > initialLead ? 0 : 1;
    }

    private long leadOfFirstNode() {
        return proxies.get(0).requests() - proxies.get(1).requests();
    }

    @Override
    public void close() {
        proxies.forEach(TcpProxy::close);
    }
}
