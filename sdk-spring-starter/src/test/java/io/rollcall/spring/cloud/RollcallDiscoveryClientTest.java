package io.rollcall.spring.cloud;

import static io.rollcall.testing.process.TestTimeouts.AWAIT_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.Rollcall;
import io.rollcall.event.InstrumentationListener;
import io.rollcall.event.RegistryCallEvent;
import io.rollcall.mock.MockRegistry;
import io.rollcall.mock.instance.RegisteredStatus;
import io.rollcall.mock.instance.RegistrationRequest;
import io.rollcall.spring.autoconfigure.RollcallAutoConfiguration;
import io.rollcall.spring.autoconfigure.RollcallRegistrationAutoConfiguration;
import io.rollcall.spring.internal.call.RegistryKind;
import io.rollcall.spring.testing.Fleet;
import io.rollcall.testing.LongTimeouts;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.health.contributor.HealthContributor;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.health.contributor.Status;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.cloud.client.CommonsClientAutoConfiguration;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.actuator.HasFeatures;
import org.springframework.cloud.client.actuator.NamedFeature;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.client.discovery.ReactiveDiscoveryClient;
import org.springframework.cloud.client.discovery.composite.CompositeDiscoveryClientAutoConfiguration;
import org.springframework.cloud.client.discovery.health.DiscoveryCompositeHealthContributor;
import org.springframework.cloud.client.discovery.health.reactive.ReactiveDiscoveryClientHealthIndicator;
import org.springframework.cloud.client.discovery.simple.SimpleDiscoveryClientAutoConfiguration;
import org.springframework.cloud.commons.util.UtilAutoConfiguration;

class RollcallDiscoveryClientTest {

    @AutoClose
    private final MockRegistry registry = Fleet.registry();

    private final ApplicationContextRunner app = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(
                    RollcallAutoConfiguration.class,
                    RollcallRegistrationAutoConfiguration.class,
                    RollcallDiscoveryClientAutoConfiguration.class,
                    UtilAutoConfiguration.class,
                    SimpleDiscoveryClientAutoConfiguration.class,
                    CompositeDiscoveryClientAutoConfiguration.class,
                    CommonsClientAutoConfiguration.class))
            .withPropertyValues(LongTimeouts.properties(registry.uri(), "spring.application.name=caller"));

    @BeforeEach
    void registerUsers() {
        register("up", "100", RegisteredStatus.UP);
        register("weightless", "0", RegisteredStatus.UP);
        register("draining", "100", RegisteredStatus.DRAINING);
    }

    @Test
    void findsInstancesThatAcceptTraffic() {
        app.run(context -> {
            DiscoveryClient client = context.getBean(DiscoveryClient.class);

            assertThat(client.getInstances("user-service"))
                    .extracting(ServiceInstance::getInstanceId)
                    .containsExactly("up");
            assertThat(client.getServices()).contains("user-service");
        });
    }

    @Test
    void returnsListsThatCallerMayModify() {
        app.run(context -> {
            DiscoveryClient client = context.getBean(RollcallDiscoveryClient.class);

            client.getInstances("user-service").clear();
            client.getInstances("invalid name").clear();
            client.getServices().clear();

            assertThat(client.getInstances("user-service")).hasSize(1);
            assertThat(client.getServices()).contains("user-service");
        });
    }

    @Test
    void returnsHttpsUrlsForSecureService() {
        app.withPropertyValues("rollcall.service-tls.secure-services=billing,user-service")
                .run(context -> {
                    List<ServiceInstance> instances =
                            context.getBean(DiscoveryClient.class).getInstances("user-service");

                    assertThat(instances.get(0).getUri()).hasScheme("https");
                });
    }

    /** {@code SpringBalancedHttpsTest} tests the effect on calls. */
    @ParameterizedTest
    @CsvSource({
        "consul://a, true",
        "consuls://a, true",
        "zookeeper://a:2181, true",
        "eureka://a, false",
        "nacos://a, false",
        "http://consul:8500, false"
    })
    void omitsSchemeLikeStarterOfRegistry(String registryUrl, boolean omitsScheme) {
        assertThat(RegistryKind.of(registryUrl).omitsScheme()).isEqualTo(omitsScheme);
    }

    @Test
    void reactiveClientFindsSameInstances() {
        app.run(context -> {
            ReactiveDiscoveryClient client = context.getBean(ReactiveDiscoveryClient.class);

            assertThat(client.getInstances("user-service").collectList().block(AWAIT_TIMEOUT))
                    .extracting(ServiceInstance::getInstanceId)
                    .containsExactly("up");
            assertThat(client.getServices().collectList().block(AWAIT_TIMEOUT)).contains("user-service");
            client.reactiveProbe().block(AWAIT_TIMEOUT);
        });
    }

    @Test
    void removesDeregisteredInstance() {
        app.run(context -> {
            DiscoveryClient client = context.getBean(DiscoveryClient.class);
            assertThat(client.getInstances("user-service")).hasSize(1);

            registry.deregister("user-service", "up");

            await().untilAsserted(() ->
                    assertThat(client.getInstances("user-service")).isEmpty());
        });
    }

    @Test
    void returnsNoInstancesForInvalidName() {
        app.run(context -> {
            assertThat(context.getBean(DiscoveryClient.class).getInstances("caller:management"))
                    .isEmpty();
            assertThat(context.getBean(ReactiveDiscoveryClient.class)
                            .getInstances("caller:management")
                            .collectList()
                            .block(AWAIT_TIMEOUT))
                    .isEmpty();
        });
    }

    @Test
    void returnsCachedServicesWhileRegistryIsDown() {
        app.run(context -> {
            DiscoveryClient client = context.getBean(DiscoveryClient.class);
            ReactiveDiscoveryClient reactiveClient = context.getBean(ReactiveDiscoveryClient.class);
            assertThat(client.getServices()).contains("user-service");
            assertThat(client.getInstances("user-service")).hasSize(1);

            registry.stop();

            assertThat(client.getServices()).contains("user-service");
            assertThat(client.getInstances("user-service")).hasSize(1);
            client.probe();
            assertThat(reactiveClient.getServices().collectList().block(AWAIT_TIMEOUT))
                    .contains("user-service");
            assertThat(reactiveClient.getInstances("user-service").collectList().block(AWAIT_TIMEOUT))
                    .hasSize(1);
            reactiveClient.reactiveProbe().block(AWAIT_TIMEOUT);
        });
    }

    @Test
    void leavesRequestsToPollingWhileFallbackCoversOutage() {
        List<RegistryCallEvent> requests = new CopyOnWriteArrayList<>();
        InstrumentationListener listener = new InstrumentationListener() {
            @Override
            public void onRegistryCall(RegistryCallEvent event) {
                requests.add(event);
            }
        };
        try (Rollcall rollcall = LongTimeouts.builder(registry.uri())
                .fallbackRegistry("static:billing=127.0.0.1:7001")
                .listener(listener)
                .build()) {
            CloudCatalog catalog = new CloudCatalog(rollcall, true);
            catalog.refresh();
            registry.stop();
            catalog.refresh();
            requests.clear();

            assertThat(catalog.names()).containsExactly("billing", "user-service");
            assertThat(catalog.version())
                    .as("the fallback's names are published")
                    .isEqualTo(2);
            assertThat(requests).isEmpty();

            registry.restart();
            await().untilAsserted(() -> {
                catalog.refresh();
                assertThat(catalog.names()).containsExactly("user-service");
            });
            registry.add("orders", "http://127.0.0.1:7002");

            assertThat(catalog.names()).containsExactly("orders", "user-service");
        }
    }

    @Test
    void otherDiscoveryClientsStillWorkWhileRegistryIsDown() {
        registry.stop();
        app.withPropertyValues("spring.cloud.discovery.client.simple.instances.fixed[0].uri=http://127.0.0.1:7001")
                .run(context -> {
                    DiscoveryClient client = context.getBean("compositeDiscoveryClient", DiscoveryClient.class);

                    assertThat(client.getInstances("fixed")).hasSize(1);
                    assertThat(client.getInstances("user-service")).isEmpty();
                    assertThat(client.getServices()).containsExactly("fixed");
                });
    }

    @Test
    void reportsHealthOfUnregisteredApplication() {
        app.withPropertyValues("rollcall.registration.enabled=false").run(context -> {
            HealthContributor contributor =
                    context.getBean(DiscoveryCompositeHealthContributor.class).getContributor("rollcall");
            HealthIndicator indicator = (HealthIndicator) contributor;
            assertThat(indicator.health().getStatus()).isEqualTo(Status.UP);

            registry.stop();

            assertThat(indicator.health().getStatus()).isEqualTo(Status.UP);
        });
    }

    @Test
    void addsHealthIndicatorForReactiveClient() {
        app.run(context -> assertThat(context).hasSingleBean(ReactiveDiscoveryClientHealthIndicator.class));
        app.withPropertyValues("spring.cloud.discovery.client.health-indicator.enabled=false")
                .run(context -> assertThat(context)
                        .doesNotHaveBean(ReactiveDiscoveryClientHealthIndicator.class)
                        .doesNotHaveBean(RollcallDiscoveryHealthIndicator.class));
        app.withClassLoader(new FilteredClassLoader("org.springframework.boot.health"))
                .run(context -> assertThat(context).hasNotFailed().hasSingleBean(RollcallDiscoveryClient.class));
    }

    @Test
    void listsSpringCloudFeatures() {
        app.run(context -> assertThat(
                        context.getBean("rollcallFeatures", HasFeatures.class).getNamedFeatures())
                .extracting(NamedFeature::getName)
                .containsExactly("Rollcall discovery", "Rollcall registration"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"rollcall.discovery.enabled", "spring.cloud.discovery.enabled", "rollcall.enabled"})
    void canBeDisabled(String property) {
        app.withPropertyValues(property + "=false")
                .run(context -> assertThat(context)
                        .doesNotHaveBean(RollcallDiscoveryClient.class)
                        .doesNotHaveBean(RollcallReactiveDiscoveryClient.class));
    }

    @Test
    void springCloudIsOptional() {
        new ApplicationContextRunner()
                .withClassLoader(new FilteredClassLoader("org.springframework.cloud", "reactor"))
                .withConfiguration(AutoConfigurations.of(
                        RollcallAutoConfiguration.class, RollcallDiscoveryClientAutoConfiguration.class))
                .withPropertyValues(LongTimeouts.properties(registry.uri()))
                .run(context -> assertThat(context).hasNotFailed().hasSingleBean(Rollcall.class));
    }

    private void register(String id, String weight, RegisteredStatus status) {
        int port = id.length(); // Use distinct ports, because callers merge instances that have the same address.
        registry.register(RegistrationRequest.of("user-service", "127.0.0.1", port)
                .id(id)
                .metadata("weight", weight)
                .status(status)
                .build());
    }
}
