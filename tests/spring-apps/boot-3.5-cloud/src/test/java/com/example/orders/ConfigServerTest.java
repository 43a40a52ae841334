package com.example.orders;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.rollcall.mock.MockRegistry;
import io.rollcall.mock.instance.RegistrationRequest;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;

/** Checks that a Spring Boot 3 application finds its config server in the registry. */
class ConfigServerTest {
    private final MockRegistry registry = MockRegistry.start();
    private HttpServer server;

    @BeforeEach
    void startServer() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", ConfigServerTest::respondWithGreeting);
        server.start();
        registry.register(RegistrationRequest.of(
                        "configserver", "127.0.0.1", server.getAddress().getPort())
                .build());
    }

    private static void respondWithGreeting(HttpExchange exchange) throws IOException {
        byte[] body = """
                {"name": "app", "propertySources": [{"name": "git", "source": {"greeting": "from the config server"}}]}
                """.getBytes(StandardCharsets.UTF_8);
        exchange.getResponseHeaders().set("Content-Type", "application/json");
        exchange.sendResponseHeaders(200, body.length);
        exchange.getResponseBody().write(body);
        exchange.close();
    }

    @AfterEach
    void stop() {
        server.stop(0);
        registry.close();
    }

    @ParameterizedTest(name = "with the import in the {0}")
    @CsvSource({"file, spring.config.import, x", "command line, x, spring.config.import"})
    void discoversConfigServerInRegistry(String importLocation, String fileKey, String commandLineKey, @TempDir Path folder)
            throws IOException {
        Files.writeString(
                folder.resolve("application.properties"),
                "rollcall.registry=" + registry.uri() + "\n" + fileKey + "=configserver:");

        try (ConfigurableApplicationContext app = new SpringApplicationBuilder(Object.class)
                .web(WebApplicationType.NONE)
                .run(
                        "--spring.config.location=" + folder.toUri(),
                        "--" + commandLineKey + "=configserver:",
                        "--spring.cloud.config.discovery.enabled=true",
                        "--spring.cloud.config.fail-fast=true")) {
            assertThat(app.getEnvironment().getProperty("greeting")).isEqualTo("from the config server");
        }
    }

    @Test
    void discoversConfigServerInBootstrapContext(@TempDir Path folder) throws IOException {
        Path file = Files.writeString(
                folder.resolve("bootstrap.properties"),
                "rollcall.registry=" + registry.uri() + "\nspring.cloud.config.discovery.enabled=true");

        try (ConfigurableApplicationContext app = new SpringApplicationBuilder(Object.class)
                .web(WebApplicationType.NONE)
                .run("--spring.cloud.bootstrap.enabled=true", "--spring.cloud.bootstrap.location=" + file.toUri())) {
            assertThat(app.getEnvironment().getProperty("greeting")).isEqualTo("from the config server");
        }
    }
}
