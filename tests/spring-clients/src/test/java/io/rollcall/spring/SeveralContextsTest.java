package io.rollcall.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.Rollcall;
import io.rollcall.mock.MockRegistry;
import io.rollcall.mock.instance.RegisteredInstance;
import io.rollcall.mock.instance.RegisteredStatus;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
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
    @AutoClose
    private static MockRegistry sharedRegistry;

    @BeforeAll
    static void startRegistry() {
        sharedRegistry = MockRegistry.start();
    }

    @Test
    void cachedContextStaysRegisteredWhileAnotherContextIsActive() {
        TestContext orders = testContext(OrdersTest.class);
        TestContext users = testContext(UsersTest.class);
        orders.getApplicationContext();
        RegisteredInstance originalInstance = awaitRegistration("orders");

        orders.markApplicationContextUnused();
        users.getApplicationContext();
        awaitRegistration("users");
        users.markApplicationContextUnused();
        assertThat(awaitRegistration("orders")).isEqualTo(originalInstance);

        ConfigurableApplicationContext resumedContext = (ConfigurableApplicationContext) orders.getApplicationContext();
        assertThat(resumedContext.getBean(RollcallRegistration.class).isRunning())
                .isTrue();
        assertThat(awaitRegistration("orders")).isEqualTo(originalInstance);

        orders.markApplicationContextDirty(HierarchyMode.EXHAUSTIVE);
        assertThat(sharedRegistry.instances("orders")).isEmpty();
        assertThat(sharedRegistry.instances("users")).hasSize(1);
        users.markApplicationContextDirty(HierarchyMode.EXHAUSTIVE);
        assertThat(sharedRegistry.instances()).isEmpty();
    }

    @Test
    void twoContextsShareNoState() {
        try (MockRegistry otherRegistry = MockRegistry.start();
                ConfigurableApplicationContext firstApp = SmallApplication.startWithoutWeb(
                        "worker",
                        sharedRegistry.uri(),
                        "rollcall.instance.port=7001",
                        "rollcall.services.users.strategy=random");
                ConfigurableApplicationContext secondApp = SmallApplication.startWithoutWeb(
                        "worker", otherRegistry.uri(), "rollcall.instance.port=7002")) {
            await().until(() -> ports(sharedRegistry).equals(List.of(7001)));
            await().until(() -> ports(otherRegistry).equals(List.of(7002)));
            assertThat(strategy(firstApp)).isEqualTo("random");
            assertThat(strategy(secondApp)).isEqualTo("least-request");

            firstApp.close();

            assertThat(ports(sharedRegistry)).isEmpty();
            assertThat(secondApp
                            .getBean(RollcallRegistration.class)
                            .current()
                            .orElseThrow()
                            .isUp())
                    .isTrue();
            assertThat(secondApp.getBean(Rollcall.class).services()).containsExactly("worker");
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

    private static RegisteredInstance awaitRegistration(String service) {
        return await().until(
                        () -> sharedRegistry.instances(service),
                        list -> list.size() == 1 && list.get(0).status() == RegisteredStatus.UP)
                .get(0)
                .withTimestamp(0);
    }

    abstract static class Application {
        @DynamicPropertySource
        static void registry(DynamicPropertyRegistry properties) {
            properties.add("rollcall.registry", sharedRegistry::uri);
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
