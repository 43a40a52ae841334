package com.example;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpServer;
import io.rollcall.mock.MockRegistry;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;

/** An instance of user-service. It stays registered when it is closed, like a process that was killed. */
final class UserServer implements AutoCloseable {
    private static final byte[] USER = "{\"name\":\"Ada\"}".getBytes(UTF_8);

    private final HttpServer server;
    private volatile int status = 200;

    UserServer(MockRegistry registry) throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/users/42", exchange -> {
            exchange.getResponseHeaders().set("Content-Type", "application/json");
            exchange.sendResponseHeaders(status, USER.length);
            exchange.getResponseBody().write(USER);
            exchange.close();
        });
        server.start();
        registry.add("user-service", "http://127.0.0.1:" + server.getAddress().getPort());
    }

    void setStatus(int newStatus) {
        status = newStatus;
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
