package io.rollcall.metrics;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.Rollcall;
import io.rollcall.mock.MockRegistry;
import io.rollcall.model.ServiceInstance;
import io.rollcall.testing.HttpInstance;
import io.rollcall.testing.process.ChildProcess;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import okhttp3.OkHttpClient;
import okhttp3.Request;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs an application under OpenTelemetry's Java agent, which the profile {@code slow} downloads. */
@Tag("slow")
class OpenTelemetryAgentTest {
    private static final int CALLS = 4;
    private static final List<String> AGENT = List.of(
            "-javaagent:target/agent/opentelemetry-javaagent.jar",
            "-Dotel.traces.exporter=console",
            "-Dotel.metrics.exporter=none",
            "-Dotel.logs.exporter=none");

    @Test
    void exportsOneTracePerCallAndNoneForRegistry() {
        try (MockRegistry registry =
                        MockRegistry.builder().ttl(Duration.ofHours(1)).start();
                HttpInstance users = HttpInstance.start("users", "u-1")) {
            registry.add("users", "http://" + users.instance().build().authority());
            List<String> spans;
            try (ChildProcess application =
                    ChildProcess.start(Application.class, AGENT, registry.uri().toString())) {
                application.awaitReady();
                await().atMost(Duration.ofMinutes(1))
                        .until(() -> registry.requests().size() >= 15);
                application.terminate();
                application.awaitExit();
                spans = application.lines().stream()
                        .filter(line -> line.contains("LoggingSpanExporter"))
                        .toList();
            }

            List<String> traces = users.requests().stream()
                    .map(request -> Objects.requireNonNull(
                                    request.getRequestHeaders().getFirst("traceparent"))
                            .split("-")[1])
                    .toList();
            assertThat(traces).hasSize(CALLS).doesNotHaveDuplicates();
            assertThat(spans).hasSize(CALLS).allMatch(span -> span.contains("url.full=http://users/"));
            assertThat(traces).allMatch(trace -> spans.stream().anyMatch(span -> span.contains(trace)));
        }
    }

    /** Registers, sends frequent heartbeats, and calls a service with each client. */
    static final class Application {
        public static void main(String[] args) throws Exception {
            Rollcall rollcall = Rollcall.builder()
                    .registry(args[0])
                    .heartbeatInterval(Duration.ofMillis(200))
                    .drainDelay(Duration.ZERO)
                    .registryTimeout(Duration.ofMinutes(1))
                    .lookupTimeout(Duration.ofMinutes(1))
                    .build();
            rollcall.register(
                    ServiceInstance.named("orders").host("127.0.0.1").port(8080).build());

            Request okHttp = new Request.Builder().url("http://users/").build();
            rollcall.httpClient().newCall(okHttp).execute().close();
            rollcall.httpClient(new OkHttpClient()).newCall(okHttp).execute().close();
            HttpRequest jdk =
                    HttpRequest.newBuilder(URI.create("http://users/")).build();
            rollcall.javaHttpClient().send(jdk, BodyHandlers.discarding());
            rollcall.javaHttpClient().sendAsync(jdk, BodyHandlers.discarding()).get();

            System.out.println(ChildProcess.READY);
            System.in.read();
        }
    }
}
