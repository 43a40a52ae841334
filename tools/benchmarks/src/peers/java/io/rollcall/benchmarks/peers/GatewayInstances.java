package io.rollcall.benchmarks.peers;

import io.undertow.Undertow;
import io.undertow.server.HttpServerExchange;
import io.undertow.util.AttachmentKey;
import io.undertow.util.SameThreadExecutor;
import java.net.InetSocketAddress;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import org.xnio.Options;

/**
 * Instances on loopback. {@code /hold} never responds. {@code /held} returns how many such requests have arrived, and
 * {@code /connections} how many connections have carried a request for {@code /}. Threadsafe.
 */
final class GatewayInstances implements AutoCloseable {
    private static final AttachmentKey<Boolean> COUNTED = AttachmentKey.create(Boolean.class);

    private final AtomicInteger held = new AtomicInteger();
    private final AtomicInteger connections = new AtomicInteger();
    private final Undertow server;

    GatewayInstances(int count) {
        Undertow.Builder builder = Undertow.builder()
                .setIoThreads(1)
                .setSocketOption(Options.BACKLOG, 4_096)
                .setHandler(this::handle);
        for (int i = 0; i < count; i++) {
            builder.addHttpListener(0, "127.0.0.1");
        }
        server = builder.build();
        server.start();
    }

    /** Returns the ports, separated by commas. */
    String ports() {
        return server.getListenerInfo().stream()
                .map(listener -> Integer.toString(((InetSocketAddress) listener.getAddress()).getPort()))
                .collect(Collectors.joining(","));
    }

    private void handle(HttpServerExchange exchange) {
        switch (exchange.getRequestPath()) {
            case "/hold" -> exchange.dispatch(SameThreadExecutor.INSTANCE, () -> held.incrementAndGet());
            case "/held" -> exchange.getResponseSender().send(held.toString());
            case "/connections" -> exchange.getResponseSender().send(connections.toString());
            default -> {
                if (exchange.getConnection().putAttachment(COUNTED, true) == null) {
                    connections.incrementAndGet();
                }
            }
        }
    }

    @Override
    public void close() {
        server.stop();
    }
}
