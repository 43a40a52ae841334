package io.rollcall.mock.internal.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.mock.MockRegistry;
import io.rollcall.mock.instance.RegistrationRequest;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests requests from a web page whose domain resolves to this machine, as in a DNS rebinding attack. */
class HostPolicyTest {
    @AutoClose
    private final MockRegistry registry =
            MockRegistry.builder().allowedHosts("registry", "Registry.example.").start();

    /** Fault: A web page uses DNS rebinding to control a registry on the developer's machine. */
    @ParameterizedTest(name = "{0}")
    @ValueSource(
            strings = {
                "evil.example",
                "evil.example:8848",
                "127.0.0.1.evil.example",
                "localhost.evil.example",
                "registry.evil.example",
                "evil.example#127.0.0.1",
                "127.0.0.1@evil.example",
                "[evil]",
                "[::1].evil.example",
                "[::1]evil.example",
                "xlocalhost",
                ""
            })
    void rejectsUnknownHostNames(String host) throws IOException {
        registry.register(
                RegistrationRequest.of("orders", "10.0.0.1", 1).id("o-1").build());

        String response = send("DELETE /services/orders/instances/o-1", "Host: " + host);

        assertThat(response).matches("(?s)HTTP/1\\.1 4(21|00) .*");
        assertThat(registry.instances("orders")).hasSize(1);
    }

    @Test
    void rejectsWebUiRequestForUnknownHost() throws IOException {
        assertThat(send("GET /", "Host: evil.example"))
                .startsWith("HTTP/1.1 421 ")
                .doesNotContain("<html");
        assertThat(send("GET /services", "Host: 127.0.0.1\r\nHost: evil.example"))
                .doesNotStartWith("HTTP/1.1 200 ");
    }

    @ParameterizedTest(name = "{0} is allowed")
    @ValueSource(
            strings = {
                "127.0.0.1",
                "10.1.2.3:8848",
                "[::1]",
                "[::1]:8848",
                "localhost",
                "LOCALHOST:8848",
                "localhost.",
                "app.localhost:80",
                "registry",
                "REGISTRY:8848",
                "registry.example"
            })
    void addressesLocalhostAndConfiguredNamesAreAllowed(String host) throws IOException {
        assertThat(send("GET /", "Host: " + host)).startsWith("HTTP/1.1 200 ").contains("<html");
    }

    @Test
    void errorNamesTheAllowedHostOption() throws IOException {
        assertThat(send("GET /services", "Host: evil.example"))
                .contains("urn:rollcall:problem:unknown-host", "Host: evil.example (expected: ", "--allowed-host");
    }

    @Test
    void allowsListeningHost() throws IOException {
        String name = InetAddress.getLocalHost().getHostName();
        try (MockRegistry namedRegistry = MockRegistry.builder().host(name).start();
                Socket socket = new Socket(name, namedRegistry.port())) {
            assertThat(send(socket, "GET /services", "Host: " + name)).startsWith("HTTP/1.1 200 ");
        }
    }

    @Test
    void allowsAnyHostWithWildcard() throws IOException {
        try (MockRegistry wildcardRegistry =
                MockRegistry.builder().allowedHosts("*").start()) {
            assertThat(send(wildcardRegistry.port(), "GET /services", "Host: evil.example"))
                    .startsWith("HTTP/1.1 200 ");
        }
    }

    private String send(String request, String header) throws IOException {
        return send(registry.port(), request, header);
    }

    private static String send(int port, String request, String header) throws IOException {
        try (Socket socket = new Socket("127.0.0.1", port)) {
            return send(socket, request, header);
        }
    }

    private static String send(Socket socket, String request, String header) throws IOException {
        socket.setSoTimeout(60_000);
        socket.getOutputStream()
                .write((request + " HTTP/1.1\r\n" + header + "\r\nConnection: close\r\n\r\n")
                        .getBytes(StandardCharsets.US_ASCII));
        return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    }
}
