package io.rollcall.spring.propagation;

import static io.rollcall.testing.process.TestTimeouts.AWAIT_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.Headers;
import io.rollcall.Rollcall;
import io.rollcall.call.Deadline;
import io.rollcall.mock.MockRegistry;
import io.rollcall.spring.TestApplication;
import io.rollcall.spring.http.RollcallBalanced;
import io.rollcall.testing.HttpInstance;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.stream.Gatherers;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.RestClient;

/** Runs the fan-out of docs/guides/virtual-threads.md in a request that has a lane, a sticky key and a deadline. */
@Tag("extended")
class VirtualThreadsPageTest {
    private static final String USERS = "user-service";
    private static final List<String> IDS = Collections.nCopies(10, "42");

    private static MockRegistry registry;
    private static List<HttpInstance> instances;
    private static ConfigurableApplicationContext app;

    @BeforeAll
    static void start() {
        registry = MockRegistry.start();
        instances = List.of(
                addInstance("stable", "1.0.0", ""),
                addInstance("canary", "2.0.0", ""),
                addInstance("preview", "1.0.0", "pr-417"));
        app = TestApplication.builder(
                        "orders",
                        registry.uri(),
                        "spring.threads.virtual.enabled=true",
                        "rollcall.lanes.header=x-lane",
                        "rollcall.propagation.headers=user-id",
                        "rollcall.server.deadlines=true",
                        "rollcall.services.user-service.routes[0].sticky-by=user-id",
                        "rollcall.services.user-service.routes[0].split[0].weight=50",
                        "rollcall.services.user-service.routes[0].split[0].to.version=1.x",
                        "rollcall.services.user-service.routes[0].split[1].weight=50",
                        "rollcall.services.user-service.routes[0].split[1].to.version=2.x")
                .sources(FanOut.class)
                .run();
        app.getBean(Rollcall.class).service(USERS).awaitInstances(instances.size(), AWAIT_TIMEOUT);
    }

    /** Starts an instance that responds with its name, and with a suffix if the request has a deadline. */
    private static HttpInstance addInstance(String name, String version, String lane) {
        HttpInstance instance = HttpInstance.start(USERS, name, exchange -> {
            Headers headers = exchange.getRequestHeaders();
            HttpInstance.sendResponse(exchange, 200, headers.containsKey(Deadline.HEADER) ? name + "+deadline" : name);
        });
        registry.add(USERS, "http://" + instance.instance().build().authority(), stub -> {
            stub.version(version);
            if (!lane.isEmpty()) {
                stub.metadata("lane", lane);
            }
        });
        return instance;
    }

    @AfterAll
    static void stop() {
        app.close();
        instances.forEach(HttpInstance::close);
        registry.close();
    }

    @Test
    void showsTestedCode() throws IOException {
        String source = Files.readString(Path.of("src/test/java/io/rollcall/spring/propagation/UserNames.java"));

        assertThat(Files.readString(Path.of("../../docs/guides/virtual-threads.md")))
                .containsIgnoringWhitespaces(source.substring(source.indexOf("import ")));
    }

    @Test
    void snapshotKeepsLaneAndDeadline() {
        assertThat(fanOut("/with-snapshot", "x-lane", "pr-417")).containsOnly("preview+deadline");
    }

    @Test
    void snapshotKeepsStickyKey() {
        assertThat(fanOut("/with-snapshot", "user-id", "ada").stream().distinct())
                .singleElement()
                .isIn("stable+deadline", "canary+deadline");
    }

    @Test
    void tasksWithoutSnapshotLoseLaneStickyKeyAndDeadline() {
        assertThat(fanOut("/without-snapshot", "x-lane", "pr-417")).containsOnly("stable", "canary");
        assertThat(fanOut("/without-snapshot", "user-id", "ada")).containsOnly("stable", "canary");
    }

    /** Returns the responses that the application's tasks got. */
    private static List<String> fanOut(String path, String header, String value) {
        String body = RestClient.create("http://127.0.0.1:" + TestApplication.port(app))
                .get()
                .uri(path)
                .header(header, value)
                .header(Deadline.HEADER, Long.toString(AWAIT_TIMEOUT.toMillis()))
                .retrieve()
                .body(String.class);
        return List.of(Objects.requireNonNull(body).split(","));
    }

    @RestController
    static class FanOut {
        private final RestClient client;

        FanOut(@RollcallBalanced RestClient.Builder builder) {
            client = builder.build();
        }

        @GetMapping("/with-snapshot")
        String withSnapshot() {
            return String.join(",", UserNames.findAll(client, IDS));
        }

        @GetMapping("/without-snapshot")
        String withoutSnapshot() {
            List<String> names = IDS.stream()
                    .gather(Gatherers.mapConcurrent(
                            IDS.size(),
                            id -> client.get()
                                    .uri("http://user-service/users/{id}", id)
                                    .retrieve()
                                    .body(String.class)))
                    .toList();
            return String.join(",", names);
        }
    }
}
