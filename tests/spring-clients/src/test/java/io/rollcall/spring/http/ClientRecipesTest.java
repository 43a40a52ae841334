package io.rollcall.spring.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import brave.Tracing;
import io.micrometer.observation.ObservationHandler;
import io.micrometer.tracing.ScopedSpan;
import io.micrometer.tracing.Tracer;
import io.micrometer.tracing.brave.bridge.BraveCurrentTraceContext;
import io.micrometer.tracing.brave.bridge.BravePropagator;
import io.micrometer.tracing.brave.bridge.BraveTracer;
import io.micrometer.tracing.handler.PropagatingSenderTracingObservationHandler;
import io.rollcall.testing.HttpInstance;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.web.client.RestTemplate;
import org.springframework.web.reactive.function.client.WebClient;

/** Checks that the documented clients keep what Spring Boot configures for its own builders. */
@SuppressWarnings("removal") // Applications still use RestTemplate.
class ClientRecipesTest {
    private static final String URL = "http://user-service/users";
    private static final Pattern RECIPE = Pattern.compile("(?s)```java\\s+(@Bean\\s+@LoadBalanced.*?)```");

    @AutoClose
    private static HttpInstance users;

    @AutoClose
    private static ConfigurableApplicationContext app;

    @BeforeAll
    static void start() {
        users = HttpInstance.start("user-service", "u-1", exchange -> {
            String traceId = exchange.getRequestHeaders().getFirst("X-B3-TraceId");
            String body = new String(exchange.getRequestBody().readAllBytes(), UTF_8);
            HttpInstance.sendResponse(exchange, 200, traceId + " " + body);
        });
        app = new SpringApplicationBuilder(TracedApplication.class, ClientRecipes.class)
                .properties(
                        "rollcall.registry=static:user-service="
                                + users.instance().build().authority(),
                        "rollcall.discovery.lookup-timeout=1m",
                        "spring.jackson.property-naming-strategy=SNAKE_CASE",
                        "server.address=127.0.0.1",
                        "server.port=0")
                .run();
    }

    @Test
    void restTemplateKeepsTracingAndJsonSettings() {
        RestTemplate client = app.getBean(RestTemplate.class);

        assertSendsTraceIdAndSnakeCase(() -> client.postForObject(URL, new User("Ada"), String.class));
    }

    @Test
    void webClientKeepsTracingAndJsonSettings() {
        WebClient client = app.getBean(WebClient.Builder.class).build();

        assertSendsTraceIdAndSnakeCase(() -> client.post()
                .uri(URL)
                .bodyValue(new User("Ada"))
                .retrieve()
                .bodyToMono(String.class)
                .block(Duration.ofMinutes(1)));
    }

    @Test
    void pageShowsTheTestedBeans() throws IOException {
        String page = Files.readString(Path.of("../../docs/integrations/spring-clients.md"));
        String source = Files.readString(Path.of("src/test/java/io/rollcall/spring/http/ClientRecipes.java"));
        List<String> recipes =
                RECIPE.matcher(page).results().map(match -> match.group(1)).toList();

        assertThat(recipes).hasSize(2).allSatisfy(recipe -> assertThat(source).containsIgnoringWhitespaces(recipe));
    }

    private static void assertSendsTraceIdAndSnakeCase(Supplier<String> call) {
        ScopedSpan span = app.getBean(Tracer.class).startScopedSpan("order");
        try {
            assertThat(call.get()).isEqualTo(span.context().traceId() + " {\"first_name\":\"Ada\"}");
        } finally {
            span.end();
        }
    }

    record User(String firstName) {}

    /** Sets up Brave by hand. */
    @EnableAutoConfiguration
    static class TracedApplication {
        @Bean
        Tracing tracing() {
            return Tracing.newBuilder().build();
        }

        @Bean
        Tracer tracer(Tracing tracing) {
            return new BraveTracer(tracing.tracer(), new BraveCurrentTraceContext(tracing.currentTraceContext()));
        }

        @Bean
        ObservationHandler<?> traceHeaders(Tracer tracer, Tracing tracing) {
            return new PropagatingSenderTracingObservationHandler<>(tracer, new BravePropagator(tracing));
        }
    }
}
