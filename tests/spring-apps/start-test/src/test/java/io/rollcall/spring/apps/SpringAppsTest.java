package io.rollcall.spring.apps;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.mock.MockRegistry;
import java.time.Duration;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests applications that follow docs/integrations/spring.md. Each is packaged by its own pom and runs as a process.
 * All share one registry.
 */
@Execution(ExecutionMode.CONCURRENT)
class SpringAppsTest {
    private static final int SIGTERM_EXIT_CODE = 128 + 15;

    private static MockRegistry registry;
    private static UserService users;

    @BeforeAll
    static void start() {
        // Leases do not expire during the test, so a missing instance must have deregistered.
        registry = MockRegistry.builder().ttl(Duration.ofHours(1)).start();
        users = UserService.start(registry);
        assertThat(registry.instances("user-service")).hasSize(1);
    }

    @AfterAll
    static void stop() {
        users.close();
        registry.close();
    }

    @ParameterizedTest(name = "{0}")
    @ValueSource(strings = {"boot-4.0", "boot-4.1", "boot-4.1-new-okhttp", "boot-4.1-old-okhttp"})
    void registersCallsAndDeregisters(String module) throws Exception {
        try (AppProcess app = AppProcess.start(module, module, registry)) {
            app.awaitRegistered();

            assertThat(app.get("/orders/7")).isEqualTo("an order of user 7");

            assertGracefulShutdown(app);
        }
    }

    @ParameterizedTest(name = "{0}")
    @ValueSource(
            strings = {"boot-3.5-cloud", "boot-4.0-cloud", "boot-4.1-cloud", "boot-4.1-cloud-first", "boot-4.2-cloud"})
    void supportsSpringCloud(String module) throws Exception {
        try (AppProcess app = AppProcess.start(module, module, registry)) {
            app.awaitRegistered();

            assertAllClientsWork(app);
            assertThat(app.get("/child-contexts")).isEqualTo("[]");

            assertGracefulShutdown(app);
        }
    }

    /** Service names are unknown at build time, because a client passes {@code http://user-service} with each call. */
    @ParameterizedTest(name = "Rollcall does not balance: {0}")
    @ValueSource(strings = {"", "user-service"})
    void startsFromAotGeneratedCode(String excludedService) throws Exception {
        try (AppProcess app = AppProcess.start(
                "boot-4.1-cloud",
                "ahead-of-time-without-" + excludedService,
                registry,
                "-Dspring.aot.enabled=true",
                "-Drollcall.loadbalancer.exclude=" + excludedService)) {
            app.awaitRegistered();

            assertThat(app.output()).contains("Starting AOT-processed OrderApplication");
            assertAllClientsWork(app);
            assertThat(app.output().contains("Calls to user-service go through Spring Cloud LoadBalancer"))
                    .isEqualTo(!excludedService.isEmpty());
            assertThat(app.get("/child-contexts").contains("user-service")).isEqualTo(!excludedService.isEmpty());

            assertGracefulShutdown(app);
        }
    }

    /** The JVM writes a class archive when it exits, which happens before the application serves requests. */
    @Test
    void jvmTrainingRunMakesNoCalls() {
        try (MockRegistry idleRegistry = MockRegistry.start();
                AppProcess app = AppProcess.start(
                        "boot-4.2-cloud", "training", idleRegistry, "-Dspring.context.exit=onRefresh")) {
            assertThat(app.awaitExit()).isZero();

            assertThat(app.output()).contains("Starting OrderApplication");
            assertThat(idleRegistry.requests()).isEmpty();
        }
    }

    @Test
    void reportsOutdatedOkHttpWithPomSnippet() throws Exception {
        try (AppProcess app = AppProcess.start("boot-4.1-old-okhttp", "old-okhttp", registry)) {
            app.awaitRegistered();

            String message = app.get("/own-client");

            assertThat(message)
                    .containsPattern("okhttp: 4\\.12\\.\\d+ in \\S+/boot-4\\.1-old-okhttp/target/app\\.jar/\\S+");
            assertThat(Poms.dependencies(message))
                    .isNotEmpty()
                    .isSubsetOf(Poms.dependencies(Poms.read("boot-4.1-new-okhttp")));
            assertThat(app.lines())
                    .filteredOn(line -> line.contains("which does not support hedging"))
                    .hasSize(1);
        }
    }

    private static void assertAllClientsWork(App app) throws Exception {
        assertThat(app.get("/orders/7")).isEqualTo("an order of user 7");
        assertThat(app.get("/instances/user-service")).isEqualTo("[\"" + users.uri() + "\"]");
        assertThat(app.get("/cloud-orders/7")).isEqualTo("an order of user 7");
    }

    private static void assertGracefulShutdown(AppProcess app) {
        app.terminate();

        app.awaitDeregistered();
        assertThat(app.awaitExit()).isEqualTo(SIGTERM_EXIT_CODE);
        assertThat(app.lines()).noneMatch(line -> line.contains("ERROR") || line.contains("report this"));
    }
}
