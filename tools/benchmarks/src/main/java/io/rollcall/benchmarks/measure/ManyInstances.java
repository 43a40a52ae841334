package io.rollcall.benchmarks.measure;

import io.rollcall.benchmarks.machine.ServerProcess;
import io.undertow.Undertow;
import io.undertow.UndertowOptions;
import io.undertow.server.HttpServerExchange;
import io.undertow.util.AttachmentKey;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Collectors;

/** A process that listens on one port per instance. Each response says whether its connection is new. */
final class ManyInstances {
    static final String NEW_CONNECTION = "new";

    private static final String PORTS_PATH = "/ports";
    private static final AttachmentKey<Boolean> USED = AttachmentKey.create(Boolean.class);

    private final Undertow server;

    private ManyInstances(int count) {
        Undertow.Builder builder = Undertow.builder()
                .setIoThreads(1)
                .setServerOption(UndertowOptions.NO_REQUEST_TIMEOUT, -1)
                .setHandler(this::sendResponse);
        for (int i = 0; i < count; i++) {
            builder.addHttpListener(0, "127.0.0.1");
        }
        this.server = builder.build();
    }

    /** Starts as many instances as the first argument says. */
    public static void main(String[] args) throws IOException {
        Undertow server = new ManyInstances(Integer.parseInt(args[0])).server;
        server.start();
        ServerProcess.reportPortAndWait(ServerProcess.port(server));
    }

    /** Returns the URLs of the instances in {@code process}. */
    static List<URI> fetchUrls(ServerProcess process) throws IOException {
        try (InputStream body = URI.create("http://127.0.0.1:" + process.port() + PORTS_PATH)
                .toURL()
                .openStream()) {
            return new String(body.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .map(port -> URI.create("http://127.0.0.1:" + port + "/"))
                    .toList();
        }
    }

    private void sendResponse(HttpServerExchange exchange) {
        if (exchange.getRequestPath().equals(PORTS_PATH)) {
            exchange.getResponseSender().send(listPorts());
        } else {
            boolean isNew = exchange.getConnection().putAttachment(USED, true) == null;
            exchange.getResponseSender().send(isNew ? NEW_CONNECTION : "old");
        }
    }

    private String listPorts() {
        return server.getListenerInfo().stream()
                .map(listener -> Integer.toString(((InetSocketAddress) listener.getAddress()).getPort()))
                .collect(Collectors.joining("\n"));
    }
}
