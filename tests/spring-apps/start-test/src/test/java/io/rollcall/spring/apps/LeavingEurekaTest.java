package io.rollcall.spring.apps;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.mock.MockRegistry;
import io.rollcall.mock.instance.RegisteredInstance;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs each migration stage of docs/guides/migrating.md as an instance of one service that calls itself. */
class LeavingEurekaTest {
    private static final Duration PATIENCE = Duration.ofMinutes(2);

    private static final String SERVICE = "user-service";
    /** Enough calls to reach each of three instances. */
    private static final int CALLS = 20;

    private final MockRegistry eureka = MockRegistry.start();

    @TempDir
    private Path files;

    @Test
    void migrationStagesCallEachOtherAndRollcallSurvivesInstanceLoss() throws Exception {
        try (eureka;
                App before = start("before", "--rollcall.enabled=false");
                App calls = start("calls", "--rollcall.registration.enabled=false");
                App moved = start("moved", "--eureka.client.enabled=false")) {
            await().atMost(PATIENCE).until(() -> eureka.instances(SERVICE).size() == 3);
            await().atMost(PATIENCE).untilAsserted(() -> {
                assertThat(answers(before, "before")).containsExactly("before", "calls", "moved");
                assertThat(answers(calls, "calls")).containsExactly("before", "calls", "moved");
                assertThat(answers(moved, "moved")).containsExactly("before", "calls", "moved");
            });

            before.terminate();

            // Any failed call fails the test.
            await().atMost(PATIENCE).until(() -> !answers(calls, "calls").contains("before"));
            await().atMost(PATIENCE).until(() -> !answers(moved, "moved").contains("before"));
        }
    }

    /** Uses Spring Boot 4.2, where the Eureka client looks up a builder in the application context. */
    @Test
    void needsNoRollcallSettingsWithBothDependencies() throws Exception {
        try (eureka;
                UserService users = UserService.start(eureka);
                App app = AppProcess.startWithout(
                        "boot-4.2-eureka",
                        "both",
                        eureka,
                        List.of(
                                "-Deureka.client.service-url.defaultZone=" + eureka.uri() + "/eureka",
                                "-Deureka.instance.instance-id=of-eurekas-client",
                                "-Deureka.instance.prefer-ip-address=true"))) {
            app.awaitRegistered();

            assertThat(app.get("/orders/7")).isEqualTo("an order of user 7");
            assertThat(app.get("/cloud-orders/7")).isEqualTo("an order of user 7");
            assertThat(eureka.instances("both"))
                    .extracting(RegisteredInstance::id)
                    .containsExactly("of-eurekas-client");
        }
    }

    /** Starts an instance that responds to each call with {@code state}, which is also its id. */
    private App start(String state, String option) throws IOException {
        Path folder = files.resolve(state);
        Files.writeString(Files.createDirectories(folder.resolve("users")).resolve("7"), state);
        return EstateApp.start(
                SERVICE,
                eureka,
                "--eureka.client.enabled=true",
                option,
                "--rollcall.registry=eureka://" + eureka.uri().getAuthority() + "?poll=1s",
                "--rollcall.instance.id=" + state,
                "--eureka.instance.instance-id=" + state,
                "--eureka.client.service-url.defaultZone=" + eureka.uri() + "/eureka",
                "--eureka.client.registry-fetch-interval-seconds=1",
                "--spring.cloud.loadbalancer.cache.enabled=false",
                "--spring.web.resources.static-locations=" + folder.toUri());
    }

    /** Returns the ids of the instances that respond when {@code app} calls its own service. */
    private Set<String> answers(App app, String id) throws IOException, InterruptedException {
        RegisteredInstance own = eureka.instances(SERVICE).stream()
                .filter(instance -> instance.id().equals(id))
                .findFirst()
                .orElseThrow();
        Set<String> answers = new TreeSet<>();
        for (int i = 0; i < CALLS; i++) {
            answers.add(app.get(own, "/cloud-orders/7").substring("an order of ".length()));
        }
        return answers;
    }
}
