package io.rollcall.nacos;

import io.rollcall.mock.MockRegistry;
import io.rollcall.mock.net.TcpProxy;
import io.rollcall.testing.RegistryFaultsContract;
import io.rollcall.testing.process.RegistryServer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import okhttp3.OkHttpClient;
import okhttp3.Request;
import okhttp3.RequestBody;

/** Runs the common fault tests against a simulated Nacos server, which starts fast enough for every build. */
class NacosDialectFaultsTest extends RegistryFaultsContract {
    @Override
    protected RegistryServer launch() {
        return new DialectServer();
    }

    /** A simulated server that is unreachable while it is killed. */
    private static final class DialectServer implements RegistryServer {
        private final MockRegistry registry = MockRegistry.start();
        private final TcpProxy proxy = TcpProxy.to(registry.uri());

        @Override
        public URI uri() {
            return URI.create("nacos://127.0.0.1:" + proxy.address().getPort() + "?ttl=3s&poll=1s");
        }

        @Override
        public void kill() {
            proxy.refuse();
        }

        @Override
        public void restart() {
            restartEmpty();
        }

        @Override
        public void restartEmpty() {
            registry.restartEmpty();
            proxy.heal();
        }

        @Override
        public boolean holdsSeveralEntriesPerAddress() {
            return false;
        }

        @Override
        public boolean keepsData() {
            return false;
        }

        /** Adds an entry with an invalid id. */
        @Override
        public void addIllegalEntry(String service) {
            Request request = new Request.Builder()
                    .url(registry.uri() + "/nacos/v1/ns/instance?ip=10.0.0.9&port=80&serviceName=" + service
                            + "&metadata=%7B%22rollcall.1%22:%22UP%201%200%20a/b%20%22%7D")
                    .post(RequestBody.create(new byte[0]))
                    .build();
            try {
                new OkHttpClient().newCall(request).execute().close();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        @Override
        public void close() {
            proxy.close();
            registry.close();
        }
    }
}
