package io.rollcall.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.Rollcall;
import io.rollcall.mock.MockRegistry;
import io.rollcall.mock.instance.RegisteredInstance;
import io.rollcall.mock.instance.RegisteredStatus;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.context.SpringBootTest.WebEnvironment;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.test.annotation.DirtiesContext.HierarchyMode;
import org.springframework.test.context.DynamicPropertyRegistry;
import org.springframework.test.context.DynamicPropertySource;
import org.springframework.test.context.TestContext;
import org.springframework.test.context.TestContextManager;

/** Tests several applications in one JVM, as in a test suite where Spring caches and pauses contexts. */
class SeveralContextsTest {
    private static final Duration SOON = Duration.ofSeconds(60);
    private static final MockRegistry REGISTRY = MockRegistry.start();

    @AfterAll
    static void stopRegistry() {
        REGISTRY.close();
    }

    @Test
    void cachedContextStaysRegisteredWhileAnotherContextIsActive() {
        TestContext orders = testContext(OrdersTest.class);
        TestContext users = testContext(UsersTest.class);
        orders.getApplicationContext();
        RegisteredInstance before = registered("orders");

        orders.markApplicationContextUnused();
        users.getApplicationContext();
        registered("users");
        users.markApplicationContextUnused();
        assertThat(registered("orders")).isEqualTo(before);

        ConfigurableApplicationContext again = (ConfigurableApplicationContext) orders.getApplicationContext();
        assertThat(again.getBean(RollcallRegistration.class).isRunning()).isTrue();
        assertThat(registered("orders")).isEqualTo(before);

        orders.markApplicationContextDirty(HierarchyMode.EXHAUSTIVE);
        assertThat(REGISTRY.instances("orders")).isEmpty();
        assertThat(REGISTRY.instances("users")).hasSize(1);
        users.markApplicationContextDirty(HierarchyMode.EXHAUSTIVE);
        assertThat(REGISTRY.instances()).isEmpty();
    }

    @Test
    void twoContextsShareNoState() {
        try (MockRegistry other = MockRegistry.start();
                ConfigurableApplicationContext one = SmallApplication.startWithoutWeb(
                        "worker",
                        REGISTRY.uri(),
                        "rollcall.instance.port=7001",
                        "rollcall.services.users.strategy=random");
                ConfigurableApplicationContext two =
                        SmallApplication.startWithoutWeb("worker", other.uri(), "rollcall.instance.port=7002")) {
            await().atMost(SOON).until(() -> ports(REGISTRY).equals(List.of(7001)));
            await().atMost(SOON).until(() -> ports(other).equals(List.of(7002)));
            assertThat(strategy(one)).isEqualTo("random");
            assertThat(strategy(two)).isEqualTo("least-request");

            one.close();

            assertThat(ports(REGISTRY)).isEmpty();
            assertThat(two.getBean(RollcallRegistration.class)
                            .current()
                            .orElseThrow()
                            .isUp())
                    .isTrue();
            assertThat(two.getBean(Rollcall.class).services()).containsExactly("worker");
        }
    }

    private static String strategy(ConfigurableApplicationContext app) {
        return app.getBean(Rollcall.class).service("users").policy().strategy().name();
    }

    private static List<Integer> ports(MockRegistry registry) {
        return registry.instances("worker").stream()
                .map(RegisteredInstance::port)
                .toList();
    }

    private static TestContext testContext(Class<?> test) {
        return new TestContextManager(test).getTestContext();
    }

    private static RegisteredInstance registered(String service) {
        return await().atMost(SOON)
                .until(
                        () -> REGISTRY.instances(service),
                        list -> list.size() == 1 && list.get(0).status() == RegisteredStatus.UP)
                .get(0)
                .withTimestamp(0);
    }

    abstract static class Application {
        @DynamicPropertySource
        static void registry(DynamicPropertyRegistry properties) {
            properties.add("rollcall.registry", REGISTRY::uri);
            properties.add("rollcall.instance.host", () -> "127.0.0.1");
            properties.add("rollcall.drain-delay", () -> "0s");
        }
    }

    @SpringBootTest(
            classes = TestApplication.class,
            webEnvironment = WebEnvironment.RANDOM_PORT,
            properties = "spring.application.name=orders")
    static class OrdersTest extends Application {}

    @SpringBootTest(
            classes = TestApplication.class,
            webEnvironment = WebEnvironment.RANDOM_PORT,
            properties = "spring.application.name=users")
    static class UsersTest extends Application {}
}
