package io.rollcall.cli.demo;

import io.rollcall.Rollcall;
import io.undertow.Undertow;
import io.undertow.server.HttpServerExchange;
import io.undertow.util.Headers;
import java.net.InetSocketAddress;
import java.time.Duration;

/**
 * One instance of the demo service. The instance runs an HTTP server on a free port and registers through the SDK. On
 * close, the instance drains, deregisters, and then stops its server.
 */
final class UserService implements AutoCloseable {
    private static final Duration DRAIN_DELAY = Duration.ofMillis(500);

    private final DemoMember member;
    private final Undertow server;
    private final Rollcall rollcall;

    private UserService(DemoMember member, Undertow server, Rollcall rollcall) {
        this.member = member;
        this.server = server;
        this.rollcall = rollcall;
        rollcall.register(member.toInstance(port(server)));
    }

    /** Starts the server and registers it in the background. */
    static UserService start(DemoMember member, String registry) {
        Undertow server = Undertow.builder()
                .addHttpListener(0, DemoMember.HOST)
                .setIoThreads(1)
                .setWorkerThreads(1)
                .setHandler(exchange -> respond(member, exchange))
                .build();
        server.start();
        Rollcall rollcall =
                Rollcall.builder().registry(registry).drainDelay(DRAIN_DELAY).build();
        return new UserService(member, server, rollcall);
    }

    DemoMember member() {
        return member;
    }

    @Override
    public void close() {
        rollcall.close();
        server.stop();
    }

    private static void respond(DemoMember member, HttpServerExchange exchange) {
        exchange.getResponseHeaders().put(Headers.CONTENT_TYPE, "application/json");
        exchange.getResponseSender()
                .send("{\"path\":\"" + exchange.getRequestPath().replaceAll("[^A-Za-z0-9/._-]", "?")
                        + "\",\"answeredBy\":\"" + member.id() + "\",\"version\":\"" + member.version() + "\"}");
    }

    private static int port(Undertow server) {
        return ((InetSocketAddress) server.getListenerInfo().get(0).getAddress()).getPort();
    }
}
