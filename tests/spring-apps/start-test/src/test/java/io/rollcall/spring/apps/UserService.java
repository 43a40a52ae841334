package io.rollcall.spring.apps;

import com.sun.net.httpserver.HttpServer;
import io.rollcall.mock.MockRegistry;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;

/** The only instance of the service that the applications call. */
final class UserService implements AutoCloseable {
    private final HttpServer server;

    private UserService(HttpServer server) {
        this.server = server;
    }

    static UserService start(MockRegistry registry) {
        try {
            HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
            server.createContext("/users/", exchange -> {
                String id = exchange.getRequestURI().getPath().substring("/users/".length());
                byte[] user = ("user " + id).getBytes(StandardCharsets.UTF_8);
                exchange.sendResponseHeaders(200, user.length);
                exchange.getResponseBody().write(user);
                exchange.close();
            });
            server.start();
            UserService users = new UserService(server);
            registry.add("user-service", users.uri().toString()); // A lease could expire during startup.
            return users;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    URI uri() {
        return URI.create("http://127.0.0.1:" + server.getAddress().getPort());
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
