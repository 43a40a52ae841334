package io.rollcall.spring.apps;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.mock.MockRegistry;
import io.rollcall.mock.instance.RegisteredInstance;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests applications that also use the client of another registry, or a config server. */
@Execution(ExecutionMode.CONCURRENT)
class EstateTest {
    private static final Duration STARTUP_TIMEOUT = Duration.ofMinutes(2);

    @Test
    void findsConfigServerInRegistry(@TempDir Path folder) throws Exception {
        Files.writeString(folder.resolve("application.properties"), "greeting=from the config server");
        try (MockRegistry registry = MockRegistry.start();
                App server = EstateApp.start(
                        "config-server",
                        registry,
                        "--spring.main.sources=org.springframework.cloud.config.server.config.ConfigServerConfiguration",
                        "--spring.profiles.active=native",
                        "--spring.cloud.config.server.native.search-locations=" + folder.toUri())) {
            server.awaitRegistered();
            try (App app = EstateApp.start(
                    "configured",
                    registry,
                    "--spring.cloud.config.enabled=true", // disabled by default if the jar has the server
                    "--spring.config.import=configserver:",
                    "--spring.cloud.config.discovery.enabled=true",
                    "--spring.cloud.config.fail-fast=true", // reports the cause of a failure
                    "--spring.cloud.config.discovery.service-id=config-server",
                    "--management.endpoint.env.show-values=always",
                    "--management.endpoints.web.exposure.include=env")) {
                app.awaitRegistered();

                assertThat(app.get("/actuator/env/greeting")).contains("from the config server");
            }
        }
    }

    /** Spring Boot Admin finds the application with the old registry's client, as it did before the migration. */
    @ParameterizedTest
    @CsvSource({"eureka, MOVED", "consul, moved"})
    void springBootAdminShowsItsHealth(String starter, String name) throws Exception {
        try (OldRegistry oldRegistry = OldRegistry.start(starter);
                MockRegistry registry = MockRegistry.start();
                App app = EstateApp.start(
                        "moved",
                        registry,
                        "--rollcall.also-register-in=" + oldRegistry.url(),
                        "--management.server.port=0",
                        "--management.endpoints.web.base-path=/manage");
                App admin = AppProcess.start("boot-4.1-estate", "admin", registry, adminOptions(oldRegistry))) {
            app.awaitRegistered();
            admin.awaitRegistered();

            await().atMost(STARTUP_TIMEOUT)
                    .untilAsserted(() -> assertThat(admin.get("/applications/" + name))
                            .contains("/manage/health")
                            .contains("\"status\":\"UP\""));
        }
    }

    /**
     * Returns options for running Admin as a separate process. In one JVM, its client shares threads with all
     * applications, and those threads stop when any application stops.
     */
    private static String[] adminOptions(OldRegistry oldRegistry) {
        List<String> options = new ArrayList<>(oldRegistry.options(true));
        options.add("--spring.main.sources=de.codecentric.boot.admin.server.config.AdminServerMarkerConfiguration");
        options.add("--rollcall.discovery.enabled=false");
        options.add("--eureka.client.registry-fetch-interval-seconds=1");
        return options.stream().map(option -> option.replaceFirst("--", "-D")).toArray(String[]::new);
    }

    /** During a migration, an application uses two registries and must survive an outage of either. */
    @Tag("slow")
    @Test
    void losesNoCallIfEitherRegistryIsDown() throws Exception {
        try (MockRegistry eureka = MockRegistry.start();
                MockRegistry registry =
                        MockRegistry.builder().ttl(Duration.ofHours(1)).start();
                UserService users = UserService.start(registry);
                App app = EstateApp.start(
                        "between",
                        registry,
                        "--eureka.client.enabled=true",
                        "--eureka.client.service-url.defaultZone=" + eureka.uri() + "/eureka",
                        "--eureka.client.registry-fetch-interval-seconds=1")) {
            app.awaitRegistered();
            RegisteredInstance instance = registry.instances("between").get(0);
            await().atMost(STARTUP_TIMEOUT)
                    .until(() -> eureka.instances("between").size() == 1);
            for (MockRegistry stoppedRegistry : List.of(eureka, registry)) {
                stoppedRegistry.stop();
                await().during(STARTUP_TIMEOUT)
                        .atMost(STARTUP_TIMEOUT.multipliedBy(2))
                        .untilAsserted(() -> {
                            assertThat(app.get(instance, "/cloud-orders/7")).isEqualTo("an order of user 7");
                            assertThat(app.get(instance, "/instances/user-service"))
                                    .contains(users.uri().toString());
                            assertThat(app.get(instance, "/actuator/health")).contains("\"status\":\"UP\"");
                        });
                stoppedRegistry.restart();
            }
        }
    }

    /** Either both clients register in the same registry, or only Rollcall registers. */
    @ParameterizedTest(name = "beside the client of {0}, which registers: {1}")
    @CsvSource({
        "eureka, true, 2",
        "eureka, false, 1",
        "consul, true, 2",
        "consul, false, 1",
        "zookeeper, true, 2",
        "zookeeper, false, 1"
    })
    void startsAlongsideAnotherStarter(String starter, boolean registers, int instances) throws Exception {
        String service = "moving-from-" + starter;
        try (OldRegistry oldRegistry = OldRegistry.start(starter);
                MockRegistry registry = MockRegistry.start();
                App app = EstateApp.start(service, registry, migrationOptions(oldRegistry, registers))) {
            app.awaitRegistered();
            await().atMost(STARTUP_TIMEOUT).until(() -> oldRegistry.instances(service) == instances);
            assertThat(app.lines())
                    .filteredOn(line -> line.contains("callers count it as two instances"))
                    .hasSize(instances - 1);
            if (registers) {
                assertThat(app.get("/actuator/serviceregistry")).contains("UP");
            }

            app.terminate();
            app.awaitDeregistered();
            await().atMost(STARTUP_TIMEOUT).until(() -> oldRegistry.instances(service) == 0);
        }
    }

    /** A Nacos server takes 30 seconds to start. Nacos keeps only one instance per address. */
    @Tag("slow")
    @ParameterizedTest(name = "which registers: {0}")
    @ValueSource(booleans = {true, false})
    void startsAlongsideNacosStarter(boolean registers) throws Exception {
        startsAlongsideAnotherStarter("nacos", registers, 1);
    }

    private static String[] migrationOptions(OldRegistry oldRegistry, boolean registers) {
        List<String> options = new ArrayList<>(oldRegistry.options(registers));
        options.add("--rollcall.also-register-in=" + oldRegistry.url());
        options.add("--management.endpoints.web.exposure.include=serviceregistry");
        return options.toArray(String[]::new);
    }
}
