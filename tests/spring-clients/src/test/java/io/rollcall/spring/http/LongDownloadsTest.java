package io.rollcall.spring.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import io.rollcall.mock.MockRegistry;
import io.rollcall.spring.GatewayType;
import io.rollcall.spring.Guides;
import io.rollcall.spring.testing.Fleet;
import io.rollcall.testing.HttpInstance;
import io.rollcall.testing.process.RealTime;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.http.client.ClientHttpRequestFactoryBuilder;
import org.springframework.boot.http.client.HttpClientSettings;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.web.client.RestClient;
import org.springframework.web.client.RestClientException;

/** Runs the snippets of the timeouts guide against a steady download that takes twice the read timeout. */
@Tag("extended")
class LongDownloadsTest {
    private static final String HEADING = "Long downloads and event streams";
    private static final Duration READ_TIMEOUT = Duration.ofSeconds(1);
    private static final int SIZE = 40;

    @AutoClose
    private final MockRegistry registry = Fleet.registry();

    @AutoClose
    private final Fleet exports = Fleet.start(registry, "exports");

    private final HttpInstance server = exports.add("1.0.0", LongDownloadsTest::sendSlowly);

    @Test
    void readTimeoutLimitsWholeResponseExceptInDocumentedClient() {
        String url = "http://" + server.instance().build().authority();
        try (ConfigurableApplicationContext app =
                gateway().sources(Downloads.class).run()) {
            RestClient otherClient = app.getBean(RestClient.Builder.class).build();

            assertThat(download(app.getBean("downloads", RestClient.class), url))
                    .hasSize(SIZE);
            assertThatThrownBy(() -> download(otherClient, url)).isInstanceOf(RestClientException.class);
            assertThatIOException().isThrownBy(() -> GatewayType.get(app, "/export", Map.of()));
        }
    }

    @Test
    void documentedGatewayForwardsWholeResponse() throws IOException {
        String yaml = Guides.snippet("timeouts.md", HEADING, "yaml");
        try (ConfigurableApplicationContext gateway =
                gateway().initializers(Guides.addYaml(yaml)).run("--rollcall.defaults.timeout=1m")) {
            assertThat(GatewayType.get(gateway, "/export", Map.of())).hasSize(SIZE);
        }
    }

    @Test
    void pageShowsTestedClient() throws IOException {
        assertThat(Files.readString(Path.of("src/test/java/io/rollcall/spring/http/LongDownloadsTest.java")))
                .containsIgnoringWhitespaces(Guides.snippet("timeouts.md", HEADING, "java"));
    }

    private SpringApplicationBuilder gateway() {
        return GatewayType.WEBMVC
                .builder(registry.uri())
                .properties(GatewayType.WEBMVC.route(0, "/export", "lb://exports", List.of()))
                .properties(
                        "spring.http.clients.imperative.factory=jdk",
                        "spring.http.clients.read-timeout=" + READ_TIMEOUT);
    }

    private static String download(RestClient client, String url) {
        return client.get().uri(url).retrieve().body(String.class);
    }

    private static void sendSlowly(HttpExchange exchange) throws IOException {
        try (exchange) {
            exchange.getResponseHeaders().set("Content-Type", "text/event-stream");
            exchange.sendResponseHeaders(200, 0);
            for (int i = 0; i < SIZE; i++) {
                exchange.getResponseBody().write('x');
                exchange.getResponseBody().flush();
                RealTime.sleep(READ_TIMEOUT.multipliedBy(2).dividedBy(SIZE));
            }
        }
    }

    static class Downloads {
        @Bean
        RestClient downloads(
                RestClient.Builder builder,
                ClientHttpRequestFactoryBuilder<?> factoryBuilder,
                HttpClientSettings settings) { // Boot 3.5: ClientHttpRequestFactorySettings
            var longSettings = settings.withReadTimeout(Duration.ofHours(1));
            return builder.requestFactory(factoryBuilder.build(longSettings)).build();
        }
    }
}
