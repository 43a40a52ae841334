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
    private static final Duration STARTUP_TIMEOUT = Duration.ofMinutes(2);

    private static final String SERVICE = "user-service";
    /** Enough calls to reach each of three instances. */
    private static final int CALLS = 20;

    private final MockRegistry eureka = MockRegistry.start();

    @TempDir
    private Path files;

    @Test
    void migrationStagesCallEachOtherAndRollcallSurvivesInstanceLoss() throws Exception {
        try (eureka;
                App eurekaApp = start("before", "--rollcall.enabled=false");
                App mixedApp = start("calls", "--rollcall.registration.enabled=false");
                App migratedApp = start("moved", "--eureka.client.enabled=false")) {
            await().atMost(STARTUP_TIMEOUT)
                    .until(() -> eureka.instances(SERVICE).size() == 3);
            await().atMost(STARTUP_TIMEOUT).untilAsserted(() -> {
                assertThat(collectResponderIds(eurekaApp, "before")).containsExactly("before", "calls", "moved");
                assertThat(collectResponderIds(mixedApp, "calls")).containsExactly("before", "calls", "moved");
                assertThat(collectResponderIds(migratedApp, "moved")).containsExactly("before", "calls", "moved");
            });

            eurekaApp.terminate();

            // Any failed call fails the test.
            await().atMost(STARTUP_TIMEOUT)
                    .until(() -> !collectResponderIds(mixedApp, "calls").contains("before"));
            await().atMost(STARTUP_TIMEOUT)
                    .until(() -> !collectResponderIds(migratedApp, "moved").contains("before"));
        }
    }

    /** Uses Spring Boot 4.2, where the Eureka client looks up a builder in the application context. */
    @Test
    void needsNoRollcallSettingsWithBothDependencies() throws Exception {
        try (eureka;
                UserService users = UserService.start(eureka);
                App app = AppProcess.startWithoutDefaults(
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
    private Set<String> collectResponderIds(App app, String id) throws IOException, InterruptedException {
        RegisteredInstance caller = eureka.instances(SERVICE).stream()
                .filter(instance -> instance.id().equals(id))
                .findFirst()
                .orElseThrow();
        Set<String> responderIds = new TreeSet<>();
        for (int i = 0; i < CALLS; i++) {
            responderIds.add(app.get(caller, "/cloud-orders/7").substring("an order of ".length()));
        }
        return responderIds;
    }
}
