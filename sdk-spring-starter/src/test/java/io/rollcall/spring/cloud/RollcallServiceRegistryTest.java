package io.rollcall.spring.cloud;

import static io.rollcall.testing.process.TestTimeouts.AWAIT_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.rollcall.Rollcall;
import io.rollcall.mock.MockRegistry;
import io.rollcall.mock.instance.RegisteredInstance;
import io.rollcall.mock.instance.RegisteredStatus;
import io.rollcall.spring.RollcallRegistration;
import io.rollcall.spring.autoconfigure.RollcallAutoConfiguration;
import io.rollcall.spring.autoconfigure.RollcallRegistrationAutoConfiguration;
import io.rollcall.testing.LongTimeouts;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.cloud.client.DefaultServiceInstance;
import org.springframework.cloud.client.discovery.EnableDiscoveryClient;
import org.springframework.cloud.client.discovery.event.InstancePreRegisteredEvent;
import org.springframework.cloud.client.discovery.event.InstanceRegisteredEvent;
import org.springframework.cloud.client.serviceregistry.AutoServiceRegistration;
import org.springframework.cloud.client.serviceregistry.AutoServiceRegistrationAutoConfiguration;
import org.springframework.cloud.client.serviceregistry.Registration;
import org.springframework.cloud.client.serviceregistry.RegistrationLifecycle;
import org.springframework.cloud.client.serviceregistry.ServiceRegistry;
import org.springframework.cloud.client.serviceregistry.ServiceRegistryAutoConfiguration;
import org.springframework.context.ApplicationListener;
import org.springframework.context.annotation.Configuration;

class RollcallServiceRegistryTest {

    private final MockRegistry registry = MockRegistry.start();
    private final ApplicationContextRunner app = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(
                    RollcallAutoConfiguration.class,
                    RollcallRegistrationAutoConfiguration.class,
                    RollcallServiceRegistryAutoConfiguration.class,
                    AutoServiceRegistrationAutoConfiguration.class,
                    ServiceRegistryAutoConfiguration.class))
            .withPropertyValues(LongTimeouts.properties(
                    registry.uri(),
                    "spring.application.name=order-service",
                    "rollcall.drain-delay=0s",
                    "rollcall.instance.port=7000",
                    "rollcall.instance.host=127.0.0.1"));

    @AfterEach
    void stopRegistry() {
        registry.close();
    }

    @Test
    void exposesSpringCloudRegistration() {
        app.withPropertyValues("rollcall.instance.metadata.team=orders").run(context -> {
            Registration registration = context.getBean(Registration.class);

            assertThat(registration.getServiceId()).isEqualTo("order-service");
            assertThat(registration.getUri()).isEqualTo(URI.create("http://127.0.0.1:7000"));
            assertThat(registration.getMetadata()).containsEntry("team", "orders");
            assertThat(registration.getInstanceId())
                    .isEqualTo(awaitRegistration().id());
            assertThat(context).hasSingleBean(AutoServiceRegistration.class);
        });
    }

    @Test
    void readsAndSetsStatus() {
        app.run(context -> {
            ServiceRegistry<Registration> serviceRegistry = castRegistry(context.getBean(ServiceRegistry.class));
            Registration registration = context.getBean(Registration.class);
            awaitRegistration();

            serviceRegistry.setStatus(registration, "out_of_service");
            await().until(() -> awaitRegistration().status() == RegisteredStatus.DRAINING);
            assertThat(serviceRegistry.<Map<String, String>>getStatus(registration))
                    .containsEntry("status", "DRAINING");

            serviceRegistry.setStatus(registration, "UP");
            await().until(() -> awaitRegistration().status() == RegisteredStatus.UP);
            assertThatThrownBy(() -> serviceRegistry.setStatus(registration, "sleepy"))
                    .hasMessage("status: \"sleepy\" (expected: one of UP, DRAINING, OUT_OF_SERVICE, DOWN, STARTING)");
        });
    }

    @Test
    void deregistersAndRegistersApplication() {
        app.run(context -> {
            ServiceRegistry<Registration> serviceRegistry = castRegistry(context.getBean(ServiceRegistry.class));
            Registration registration = context.getBean(Registration.class);
            awaitRegistration();

            serviceRegistry.deregister(registration);
            assertThat(registry.instances("order-service")).isEmpty();
            assertThat(serviceRegistry.<Map<String, String>>getStatus(registration))
                    .containsEntry("status", "NONE");

            serviceRegistry.register(registration);
            assertThat(awaitRegistration().port()).isEqualTo(7000);
        });
    }

    @Test
    void registersAdditionalInstance() {
        app.run(context -> {
            ServiceRegistry<Registration> serviceRegistry = castRegistry(context.getBean(ServiceRegistry.class));
            Sidecar sidecar = new Sidecar("sidecar-1", "sidecar", "10.0.0.9", 9000, false, Map.of("lang", "python"));

            serviceRegistry.register(sidecar);
            serviceRegistry.register(sidecar);
            RegisteredInstance instance = await().until(() -> registry.instances("sidecar"), list -> list.size() == 1)
                    .get(0);
            assertThat(instance.id()).isEqualTo("sidecar-1");
            assertThat(instance.metadata()).containsEntry("lang", "python");

            serviceRegistry.deregister(sidecar);
            assertThat(registry.instances("sidecar")).isEmpty();
        });
    }

    @Test
    void findsRegistrationThatHasChanged() {
        List<Consumer<Sidecar>> changes = List.of(
                sidecar -> sidecar.getMetadata().put("users", "12"),
                sidecar -> sidecar.setPort(9001),
                sidecar -> sidecar.setInstanceId("renamed"));
        app.run(context -> {
            ServiceRegistry<Registration> serviceRegistry = castRegistry(context.getBean(ServiceRegistry.class));
            for (Consumer<Sidecar> change : changes) {
                Sidecar sidecar = new Sidecar("sidecar-1", "sidecar", "10.0.0.9", 9000, false, new HashMap<>());
                serviceRegistry.register(sidecar);
                await().until(() -> registry.instances("sidecar").size() == 1);

                change.accept(sidecar);

                assertThat(serviceRegistry.<Map<String, String>>getStatus(sidecar))
                        .containsEntry("status", "UP");
                serviceRegistry.deregister(sidecar);
                assertThat(registry.instances("sidecar")).isEmpty();
            }
        });
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            # id, new id, new port, newly secure, same object, instances after the second registration
            ,     ,       9001,     false,        true,        1
            ,     ,       9000,     true,         true,        1
            a,    a,      9001,     false,        true,        1
            a,    a,      9001,     false,        false,       1
            a,    b,      9000,     false,        true,        1
            a,    b,      9001,     false,        true,        2
            """)
    void leavesNoEntryIfChangedInstanceIsRegisteredAgain(
            String id, String newId, int newPort, boolean secure, boolean sameObject, int instanceCount) {
        try (Rollcall rollcall = connect()) {
            ServiceRegistry<Registration> serviceRegistry = new RollcallServiceRegistry(rollcall, null);
            Sidecar sidecar = new Sidecar(id, "sidecar", "10.0.0.9", 9000, false, Map.of());
            serviceRegistry.register(sidecar);

            Sidecar changedSidecar =
                    sameObject ? sidecar : new Sidecar(id, "sidecar", "10.0.0.9", 9000, false, Map.of());
            changedSidecar.setInstanceId(newId);
            changedSidecar.setPort(newPort);
            changedSidecar.setSecure(secure);
            serviceRegistry.register(changedSidecar);
            await().untilAsserted(() -> assertThat(registry.instances("sidecar"))
                    .hasSize(instanceCount)
                    .anyMatch(instance -> instance.port() == newPort && instance.secure() == secure));

            serviceRegistry.deregister(changedSidecar);
            assertThat(rollcall.registrations()).isEmpty();
            assertThat(registry.instances("sidecar")).isEmpty();
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {9000, 9001})
    void deregistersOnlyEarlierInstanceThatTemplateNames(int removedPort) {
        try (Rollcall rollcall = connect()) {
            ServiceRegistry<Registration> serviceRegistry = new RollcallServiceRegistry(rollcall, null);
            Sidecar template = new Sidecar("", "sidecar", "10.0.0.9", 0, false, Map.of());
            for (int port = 9000; port < 9003; port++) {
                template.setInstanceId("sidecar-" + port);
                template.setPort(port);
                serviceRegistry.register(template);
            }

            template.setInstanceId("sidecar-" + removedPort);
            template.setPort(removedPort);
            serviceRegistry.deregister(template);

            assertThat(rollcall.registrations())
                    .extracting(registration -> registration.instance().port())
                    .hasSize(2)
                    .doesNotContain(removedPort);
        }
    }

    private Rollcall connect() {
        return Rollcall.builder()
                .registry(registry.uri().toString())
                .registryTimeout(AWAIT_TIMEOUT)
                .drainDelay(Duration.ZERO)
                .closeOnShutdown(false)
                .build();
    }

    @Test
    void updatesAndDeregistersInstanceThroughOtherObjects() {
        app.run(context -> {
            ServiceRegistry<Registration> serviceRegistry = castRegistry(context.getBean(ServiceRegistry.class));
            serviceRegistry.register(new Sidecar(null, "sidecar", "10.0.0.9", 9000, false, Map.of("users", "1")));
            serviceRegistry.register(new Sidecar(null, "sidecar", "10.0.0.9", 9000, false, Map.of("users", "2")));
            await().untilAsserted(() -> assertThat(registry.instances("sidecar"))
                    .extracting(instance -> instance.metadata().get("users"))
                    .containsExactly("2"));

            serviceRegistry.deregister(new Sidecar(null, "sidecar", "10.0.0.9", 9000, false, Map.of()));
            assertThat(registry.instances("sidecar")).isEmpty();
        });
    }

    @Test
    void eventsAndLifecyclesAreCalledInOrderAndMayChangeTheMetadata() {
        List<String> calls = new ArrayList<>();
        ApplicationListener<InstancePreRegisteredEvent> preRegisteredListener = event -> {
            calls.add("pre-registered " + event.getRegistration().getPort());
            event.getRegistration().getMetadata().put("added", "by event");
        };
        ApplicationListener<InstanceRegisteredEvent<?>> registeredListener = event -> calls.add("registered");

        app.withBean("before", ApplicationListener.class, () -> preRegisteredListener)
                .withBean("after", ApplicationListener.class, () -> registeredListener)
                .withBean("lifecycle", AnyLifecycle.class, () -> new AnyLifecycle(calls))
                .withBean("foreign", ForeignLifecycle.class, () -> new ForeignLifecycle(calls))
                .run(context -> {
                    assertThat(awaitRegistration().metadata())
                            .containsEntry("added", "by event")
                            .containsEntry("changed", "by lifecycle");
                    assertThat(calls).containsExactly("pre-registered 7000", "start", "started", "registered");
                    calls.clear();
                });

        assertThat(calls).containsExactly("stop", "stopped");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            rollcall.enabled                                        | false | false | false
            rollcall.registration.enabled                           | true  | false | false
            spring.cloud.discovery.enabled                          | true  | false | false
            spring.cloud.service-registry.enabled                   | true  | false | false
            spring.cloud.service-registry.auto-registration.enabled | true  | true  | false
            any.other                                               | true  | true  | true
            """)
    void eachPropertyDisablesFeature(String property, boolean rollcall, boolean serviceRegistry, boolean registration) {
        boolean expectsServiceRegistry = property.equals("rollcall.registration.enabled") || serviceRegistry;
        app.withPropertyValues(property + "=false").run(context -> {
            assertThat(context.getBeansOfType(Rollcall.class)).hasSize(rollcall ? 1 : 0);
            assertThat(context.getBeansOfType(ServiceRegistry.class)).hasSize(expectsServiceRegistry ? 1 : 0);
            assertThat(context.getBeansOfType(RollcallRegistration.class)).hasSize(registration ? 1 : 0);
            assertThat(context.getBeansOfType(Registration.class)).hasSize(registration ? 1 : 0);
            assertThat(context.getBeansOfType(AutoServiceRegistration.class)).hasSize(registration ? 1 : 0);
        });
    }

    @Test
    void enableDiscoveryClientCanDisableRegistration() {
        app.withUserConfiguration(DiscoveryOnly.class)
                .run(context -> assertThat(context)
                        .hasSingleBean(ServiceRegistry.class)
                        .doesNotHaveBean(RollcallRegistration.class));
    }

    @Test
    void anotherRegistrysBeansTakePrecedence() {
        ServiceRegistry<Registration> otherRegistry = new RollcallServiceRegistry(
                Rollcall.builder()
                        .registry("http://localhost:9")
                        .closeOnShutdown(false)
                        .build(),
                null);

        app.withBean("other", ServiceRegistry.class, () -> otherRegistry)
                .withBean(
                        "otherRegistration",
                        Registration.class,
                        () -> new Sidecar("o-1", "order-service", "h", 1, false, Map.of()))
                .run(context -> {
                    assertThat(context).hasSingleBean(ServiceRegistry.class).hasSingleBean(Registration.class);
                    assertThat(awaitRegistration().port()).isEqualTo(7000);
                });
    }

    @Test
    void springCloudIsOptional() {
        app.withClassLoader(new FilteredClassLoader("org.springframework.cloud"))
                .run(context -> {
                    assertThat(context).hasNotFailed().hasSingleBean(RollcallRegistration.class);
                    assertThat(awaitRegistration().port()).isEqualTo(7000);
                });
    }

    private RegisteredInstance awaitRegistration() {
        return await().until(() -> registry.instances("order-service"), list -> list.size() == 1)
                .get(0);
    }

    @SuppressWarnings("unchecked")
    private static ServiceRegistry<Registration> castRegistry(ServiceRegistry<?> bean) {
        return (ServiceRegistry<Registration>) bean;
    }

    @Configuration(proxyBeanMethods = false)
    @EnableDiscoveryClient(autoRegister = false)
    static class DiscoveryOnly {}

    private static final class Sidecar extends DefaultServiceInstance implements Registration {
        Sidecar(String id, String service, String host, int port, boolean secure, Map<String, String> metadata) {
            super(id, service, host, port, secure, metadata);
        }
    }

    private static class AnyLifecycle implements RegistrationLifecycle<Registration> {
        private final List<String> calls;

        AnyLifecycle(List<String> calls) {
            this.calls = calls;
        }

        @Override
        public void postProcessBeforeStartRegister(Registration registration) {
            calls.add("start");
            registration.getMetadata().put("changed", "by lifecycle");
        }

        @Override
        public void postProcessAfterStartRegister(Registration registration) {
            calls.add("started");
        }

        @Override
        public void postProcessBeforeStopRegister(Registration registration) {
            calls.add("stop");
        }

        @Override
        public void postProcessAfterStopRegister(Registration registration) {
            calls.add("stopped");
        }
    }

    /** A lifecycle bean of another registry, which only accepts that registry's registrations. */
    private static final class ForeignLifecycle implements RegistrationLifecycle<Sidecar> {
        private final List<String> calls;

        ForeignLifecycle(List<String> calls) {
            this.calls = calls;
        }

        @Override
        public void postProcessBeforeStartRegister(Sidecar registration) {
            calls.add("foreign");
        }

        @Override
        public void postProcessAfterStartRegister(Sidecar registration) {
            calls.add("foreign");
        }

        @Override
        public void postProcessBeforeStopRegister(Sidecar registration) {
            calls.add("foreign");
        }

        @Override
        public void postProcessAfterStopRegister(Sidecar registration) {
            calls.add("foreign");
        }
    }
}
