package io.rollcall.spring.cloud.loadbalancer;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.Rollcall;
import io.rollcall.mock.MockRegistry;
import io.rollcall.spring.autoconfigure.RollcallAutoConfiguration;
import io.rollcall.spring.cloud.RollcallDiscoveryClientAutoConfiguration;
import io.rollcall.spring.internal.call.BalancedServices;
import io.rollcall.spring.testing.Fleet;
import io.rollcall.testing.LongTimeouts;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.client.discovery.ReactiveDiscoveryClient;
import org.springframework.cloud.loadbalancer.config.LoadBalancerAutoConfiguration;

/** Tests the service ids from which a gateway's discovery locator builds its routes. */
class EurekaServiceIdsTest {
    @AutoClose
    private final MockRegistry registry = Fleet.registry();

    private final String eurekaUrl = "eureka://127.0.0.1:" + registry.port();
    private final ApplicationContextRunner app = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(
                    RollcallAutoConfiguration.class,
                    RollcallDiscoveryClientAutoConfiguration.class,
                    RollcallLoadBalancerAutoConfiguration.class,
                    LoadBalancerAutoConfiguration.class));

    @BeforeEach
    void addInstance() {
        registry.add("user-service", "http://127.0.0.1:9");
    }

    @Test
    void reportsUpperCaseIdsIfPrimaryRegistryIsEureka() {
        app.withPropertyValues("rollcall.registry=" + eurekaUrl).run(context -> {
            DiscoveryClient client = context.getBean(DiscoveryClient.class);
            ReactiveDiscoveryClient reactiveClient = context.getBean(ReactiveDiscoveryClient.class);

            assertThat(client.getServices()).containsExactly("user-service");
            assertThat(client.getInstances("user-service"))
                    .extracting(ServiceInstance::getServiceId)
                    .containsExactly("USER-SERVICE");
            assertThat(reactiveClient.getInstances("user-service").toIterable())
                    .extracting(ServiceInstance::getServiceId)
                    .containsExactly("USER-SERVICE");
        });
    }

    @Test
    void keepsIdsIfEurekaIsAnAdditionalRegistry() {
        app.withPropertyValues(LongTimeouts.properties(registry.uri(), "rollcall.also-discover-from=" + eurekaUrl))
                .run(context -> assertThat(
                                context.getBean(DiscoveryClient.class).getInstances("user-service"))
                        .extracting(ServiceInstance::getServiceId)
                        .containsOnly("user-service"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "static:user-service=127.0.0.1:10"})
    void routesUpperCaseIdToTheSameService(String additionalRegistry) {
        app.withPropertyValues("rollcall.registry=" + eurekaUrl, "rollcall.also-discover-from=" + additionalRegistry)
                .run(context -> {
                    Rollcall rollcall = context.getBean(Rollcall.class);
                    context.getBean(DiscoveryClient.class).getInstances("user-service");

                    assertThat(context.getBean(BalancedServices.class).find("USER-SERVICE"))
                            .hasValueSatisfying(
                                    target -> assertThat(target.service()).isSameAs(rollcall.service("user-service")));
                    assertThat(rollcall.watchedServices()).containsExactly("user-service");
                });
    }
}
