package io.rollcall.spring.cloud.loadbalancer;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.spring.autoconfigure.RollcallAutoConfiguration;
import io.rollcall.spring.cloud.RollcallDiscoveryClientAutoConfiguration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.boot.LazyInitializationBeanFactoryPostProcessor;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.client.discovery.composite.CompositeDiscoveryClientAutoConfiguration;
import org.springframework.cloud.client.discovery.composite.reactive.ReactiveCompositeDiscoveryClientAutoConfiguration;
import org.springframework.cloud.client.discovery.simple.SimpleDiscoveryClient;
import org.springframework.cloud.client.discovery.simple.SimpleDiscoveryClientAutoConfiguration;
import org.springframework.cloud.client.discovery.simple.SimpleDiscoveryProperties;
import org.springframework.cloud.client.discovery.simple.reactive.SimpleReactiveDiscoveryClientAutoConfiguration;
import org.springframework.cloud.commons.util.UtilAutoConfiguration;
import org.springframework.cloud.loadbalancer.config.LoadBalancerAutoConfiguration;

class OtherDiscoveryClientsTest {
    private final ApplicationContextRunner app = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(
                    RollcallAutoConfiguration.class,
                    RollcallDiscoveryClientAutoConfiguration.class,
                    RollcallLoadBalancerAutoConfiguration.class,
                    LoadBalancerAutoConfiguration.class,
                    UtilAutoConfiguration.class,
                    SimpleDiscoveryClientAutoConfiguration.class,
                    SimpleReactiveDiscoveryClientAutoConfiguration.class,
                    CompositeDiscoveryClientAutoConfiguration.class,
                    ReactiveCompositeDiscoveryClientAutoConfiguration.class))
            .withPropertyValues("rollcall.registry=static:users=127.0.0.1:9");

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void ignoresBuiltInClients(boolean lazy) {
        (lazy ? app.withBean(LazyInitializationBeanFactoryPostProcessor.class) : app)
                .run(context -> assertThat(
                                context.getBean(OtherDiscoveryClients.class).findBeanNames())
                        .isEmpty());
    }

    @Test
    void namesClientsOfTheApplicationWithoutALookup() {
        app.withBean("inventory", DiscoveryClient.class, FailingDiscoveryClient::new)
                .withBean(
                        "stubs",
                        DiscoveryClient.class,
                        () -> new SimpleDiscoveryClient(new SimpleDiscoveryProperties()))
                .run(context -> assertThat(
                                context.getBean(OtherDiscoveryClients.class).findBeanNames())
                        .containsExactly("inventory", "stubs"));
    }

    @Test
    void ignoresOwnClientThatAnotherLibraryHasWrapped() {
        BeanPostProcessor wrapper = new BeanPostProcessor() {
            @Override
            public Object postProcessAfterInitialization(Object bean, String name) {
                return bean instanceof DiscoveryClient && name.startsWith("rollcall")
                        ? new FailingDiscoveryClient()
                        : bean;
            }
        };

        app.withBean(BeanPostProcessor.class, () -> wrapper)
                .run(context -> assertThat(
                                context.getBean(OtherDiscoveryClients.class).findBeanNames())
                        .isEmpty());
    }

    private static class FailingDiscoveryClient implements DiscoveryClient {
        @Override
        public String description() {
            return "unreachable";
        }

        @Override
        public List<ServiceInstance> getInstances(String service) {
            throw new AssertionError("lookup of " + service);
        }

        @Override
        public List<String> getServices() {
            throw new AssertionError("lookup of all services");
        }
    }
}
