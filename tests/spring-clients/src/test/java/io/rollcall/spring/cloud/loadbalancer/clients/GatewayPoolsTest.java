package io.rollcall.spring.cloud.loadbalancer.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.mock.MockRegistry;
import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.context.runner.ReactiveWebApplicationContextRunner;
import org.springframework.cloud.gateway.config.HttpClientCustomizer;
import org.springframework.cloud.gateway.config.HttpClientFactory;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.http.client.ReactorResourceFactory;
import reactor.netty.http.client.HttpClient;
import reactor.netty.resources.ConnectionProvider;

/** Tests the pool settings of the WebFlux gateway. The slow {@code DepartedInstancesTest} measures their effect. */
class GatewayPoolsTest {
    private static final String POOL_PREFIX = "spring.cloud.gateway.server.webflux.httpclient.pool.";

    @AutoClose
    private final MockRegistry registry = MockRegistry.start();

    private final ReactiveWebApplicationContextRunner gateway = new ReactiveWebApplicationContextRunner()
            .withUserConfiguration(Gateway.class)
            .withBean(ReactorResourceFactory.class, GatewayPoolsTest::createPrivateResources)
            .withPropertyValues(
                    "test.gateway=webflux",
                    "rollcall.registration.enabled=false",
                    "rollcall.registry=" + registry.uri());

    @Test
    void removesIdlePoolsAndKeepsCustomizers() {
        // A customizer that is created too early would miss this post-processor.
        BeanPostProcessor processor = new BeanPostProcessor() {
            @Override
            public Object postProcessAfterInitialization(Object bean, String name) {
                return name.equals("customizer")
                        ? (HttpClientCustomizer) client -> client.baseUrl("/customized")
                        : bean;
            }
        };

        gateway.withBean("customizer", HttpClientCustomizer.class, () -> client -> client)
                .withBean(BeanPostProcessor.class, () -> processor)
                .run(context -> {
                    assertThat(poolOf(context).mutate())
                            .hasFieldOrPropertyWithValue("evictionInterval", Duration.ofSeconds(30))
                            .hasFieldOrPropertyWithValue("poolInactivity", Duration.ofMinutes(10));
                    assertThat(context.getBean(HttpClient.class).configuration().baseUrl())
                            .isEqualTo("/customized");
                });
    }

    @Test
    void keepsEveryPoolSetting() {
        String[] settings = Stream.of(
                        "type=fixed",
                        "name=custom",
                        "max-connections=7",
                        "acquire-timeout=1234",
                        "max-idle-time=11s",
                        "max-life-time=12s",
                        "eviction-interval=13s",
                        "metrics=true",
                        "leasing-strategy=lifo")
                .map(POOL_PREFIX::concat)
                .toArray(String[]::new);
        ReactiveWebApplicationContextRunner configuredGateway = gateway.withPropertyValues(settings);

        configuredGateway.run(context -> configuredGateway
                .withPropertyValues("rollcall.enabled=false")
                .run(plainContext -> assertThat(poolOf(context))
                        .returns(7, ConnectionProvider::maxConnections)
                        .usingRecursiveComparison()
                        .comparingOnlyFields("name", "defaultPoolFactory")
                        .isEqualTo(poolOf(plainContext))));
    }

    @Test
    void keepsPoolingDisabled() {
        gateway.withPropertyValues(POOL_PREFIX + "type=disabled")
                .run(context -> assertThat(poolOf(context)).isSameAs(ConnectionProvider.newConnection()));
    }

    @Test
    void keepsCustomClient() {
        HttpClient client = HttpClient.newConnection();

        gateway.withBean(HttpClient.class, () -> client)
                .run(context -> assertThat(context).getBean(HttpClient.class).isSameAs(client));
    }

    @Test
    void keepsCustomFactoryWithDefaultName() {
        // The constructor's parameter types depend on the version of Spring Boot.
        RootBeanDefinition factory = new RootBeanDefinition(HttpClientFactory.class);
        factory.setAutowireMode(RootBeanDefinition.AUTOWIRE_CONSTRUCTOR);

        gateway.withInitializer((ConfigurableApplicationContext context) ->
                        ((BeanDefinitionRegistry) context).registerBeanDefinition("gatewayHttpClientFactory", factory))
                .withBean(HttpClientCustomizer.class, () -> client -> client)
                .run(context -> assertThat(poolOf(context).mutate())
                        .hasFieldOrPropertyWithValue("evictionInterval", Duration.ZERO));
    }

    private static ConnectionProvider poolOf(ApplicationContext context) {
        return context.getBean(HttpClient.class).configuration().connectionProvider();
    }

    /** Closing the global resources would disturb the other tests. */
    private static ReactorResourceFactory createPrivateResources() {
        ReactorResourceFactory resources = new ReactorResourceFactory();
        resources.setUseGlobalResources(false);
        resources.setShutdownQuietPeriod(Duration.ZERO);
        return resources;
    }

    @EnableAutoConfiguration
    static class Gateway {}
}
