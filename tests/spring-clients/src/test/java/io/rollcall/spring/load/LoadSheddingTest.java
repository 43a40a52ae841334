package io.rollcall.spring.load;

import static io.rollcall.testing.process.TestTimeouts.AWAIT_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.micrometer.core.instrument.MeterRegistry;
import io.rollcall.Rollcall;
import io.rollcall.call.Deadline;
import io.rollcall.http.RollcallHeaders;
import io.rollcall.mock.MockRegistry;
import io.rollcall.registration.Registration;
import io.rollcall.server.LoadShedder;
import io.rollcall.server.Priority;
import io.rollcall.spring.InvalidSettingException;
import io.rollcall.spring.SmallApplication;
import io.rollcall.spring.TestApplication;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;

/** Applications with a web server, called over real sockets. */
class LoadSheddingTest {
    private static final HttpClient CALLER = HttpClient.newHttpClient();

    @AutoClose
    private final MockRegistry registry = MockRegistry.start();

    @ParameterizedTest
    @EnumSource(
            mode = EnumSource.Mode.EXCLUDE,
            names = {"NONE"})
    void overloadedApplicationAcceptsOnlyProbesAndCriticalRequests(WebApplicationType type) {
        try (ConfigurableApplicationContext app =
                start(type, TestApplication.builder("user-service", registry.uri()))) {
            CompletableFuture<HttpResponse<String>> pendingResponse = send(app, "GET", "/held");
            await().until(() -> app.getBean(LoadShedder.class).inProgress() == 1);

            HttpResponse<String> rejection = send(app, "POST", "/hello").join();
            assertThat(rejection.statusCode()).isEqualTo(503);
            assertThat(rejection.headers().firstValue("Retry-After")).contains("1");
            assertThat(rejection.headers().firstValue(RollcallHeaders.REFUSED)).isPresent();
            assertThat(app.getBean(MeterRegistry.class)
                            .get("rollcall.server.rejected")
                            .tag("priority", "normal")
                            .functionCounter()
                            .count())
                    .isEqualTo(1);

            assertThat(send(app, "GET", "/hello", Priority.HEADER, "critical")
                            .join()
                            .body())
                    .isEqualTo("hello");
            assertThat(send(app, "GET", "/actuator/health").join().statusCode()).isEqualTo(200);
            assertThat(app.getBean(Rollcall.class).registrations()).allMatch(Registration::isUp);

            app.getBean(BlockingController.class).response.complete("done");
            assertThat(pendingResponse.join().body()).isEqualTo("done");
            await().untilAsserted(() ->
                    assertThat(send(app, "GET", "/hello").join().body()).isEqualTo("hello"));
        }
    }

    @Test
    void neverRejectsActuatorRequestsOnAnyPath() {
        try (ConfigurableApplicationContext app = start(
                WebApplicationType.SERVLET,
                TestApplication.builder("user-service", registry.uri())
                        .properties("spring.mvc.servlet.path=/api", "management.endpoints.web.base-path=/manage/"))) {
            CompletableFuture<HttpResponse<String>> pendingResponse = send(app, "GET", "/api/held");
            await().until(() -> app.getBean(LoadShedder.class).inProgress() == 1);

            assertThat(send(app, "GET", "/api/hello").join().statusCode()).isEqualTo(503);
            assertThat(send(app, "GET", "/api/manage/health").join().statusCode())
                    .isEqualTo(200);

            app.getBean(BlockingController.class).response.complete("done");
            assertThat(pendingResponse.join().body()).isEqualTo("done");
        }
    }

    @ParameterizedTest
    @EnumSource(
            mode = EnumSource.Mode.EXCLUDE,
            names = {"NONE"})
    void reportsLoadInOrcaHeader(WebApplicationType type) {
        try (ConfigurableApplicationContext app = start(type, "rollcall.report-load=true")) {
            await().untilAsserted(() -> assertThat(
                            send(app, "GET", "/hello").join().headers().firstValue(RollcallHeaders.LOAD_METRICS))
                    .hasValueSatisfying(report -> assertThat(report).startsWith("TEXT rps_fractional=")));
        }
    }

    @ParameterizedTest
    @EnumSource(
            mode = EnumSource.Mode.EXCLUDE,
            names = {"NONE"})
    void skipsWorkIfCallerHasLeft(WebApplicationType type) {
        try (ConfigurableApplicationContext app = start(type, "rollcall.server.deadlines=true")) {
            assertThat(send(app, "GET", "/hello", Deadline.HEADER, "0").join().statusCode())
                    .isEqualTo(504);
            assertThat(send(app, "GET", "/hello", Deadline.HEADER, "60000")
                            .join()
                            .statusCode())
                    .isEqualTo(200);
        }
    }

    @Test
    void reactiveWorkIsCancelledWhenItsCallerLeaves() {
        try (ConfigurableApplicationContext app =
                start(WebApplicationType.REACTIVE, "rollcall.server.deadlines=true")) {
            HttpResponse<String> response =
                    send(app, "GET", "/held", Deadline.HEADER, "300").join();

            assertThat(response.statusCode()).isEqualTo(504);
            await().until(() -> app.getBean(LoadShedder.class).inProgress() == 0);
        }
    }

    @Test
    void reportsInvalidLimit() {
        new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(RollcallLoadSheddingAutoConfiguration.class))
                .withPropertyValues("rollcall.server.shed-load=true", "rollcall.server.max-limit=0")
                .run(context -> assertThat(context)
                        .getFailure()
                        .rootCause()
                        .isInstanceOf(InvalidSettingException.class)
                        .hasMessageStartingWith("rollcall.server.max-limit: 0 (expected: >= 1)"));
    }

    private ConfigurableApplicationContext start(WebApplicationType type, String... properties) {
        return start(type, SmallApplication.builder("user-service", registry.uri(), properties));
    }

    private static ConfigurableApplicationContext start(WebApplicationType type, SpringApplicationBuilder app) {
        return app.properties("rollcall.server.shed-load=true", "rollcall.server.max-limit=1")
                .sources(BlockingController.class)
                .web(type)
                .run();
    }

    private static CompletableFuture<HttpResponse<String>> send(
            ConfigurableApplicationContext app, String method, String path, String... headers) {
        URI url = URI.create("http://127.0.0.1:" + TestApplication.port(app) + path);
        HttpRequest.Builder request = HttpRequest.newBuilder(url).method(method, BodyPublishers.noBody());
        if (headers.length > 0) {
            request.headers(headers);
        }
        return CALLER.sendAsync(request.timeout(AWAIT_TIMEOUT).build(), BodyHandlers.ofString());
    }

    @RestController
    static class BlockingController {
        private final CompletableFuture<String> response = new CompletableFuture<>();

        @GetMapping("/held")
        CompletableFuture<String> held() {
            return response;
        }
    }
}
