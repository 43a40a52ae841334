package io.rollcall.spring.cloud.loadbalancer.blocking;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import io.rollcall.http.ServiceCallException;
import io.rollcall.mock.MockRegistry;
import io.rollcall.model.RequestContext;
import io.rollcall.spring.autoconfigure.RollcallAutoConfiguration;
import io.rollcall.spring.cloud.loadbalancer.RollcallLoadBalancerAutoConfiguration;
import io.rollcall.spring.testing.Fleet;
import io.rollcall.spring.testing.RecordedLifecycle;
import io.rollcall.testing.HttpInstance;
import io.rollcall.testing.LongTimeouts;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.assertj.AssertableApplicationContext;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.loadbalancer.BlockingLoadBalancerInterceptor;
import org.springframework.cloud.client.loadbalancer.LoadBalanced;
import org.springframework.cloud.client.loadbalancer.LoadBalancerAutoConfiguration;
import org.springframework.cloud.client.loadbalancer.LoadBalancerInterceptor;
import org.springframework.cloud.client.loadbalancer.LoadBalancerRequestTransformer;
import org.springframework.cloud.client.loadbalancer.RestTemplateCustomizer;
import org.springframework.cloud.client.loadbalancer.RetryLoadBalancerInterceptor;
import org.springframework.cloud.loadbalancer.config.BlockingLoadBalancerClientAutoConfiguration;
import org.springframework.cloud.loadbalancer.core.SelectedInstanceCallback;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.http.HttpRequest;
import org.springframework.http.client.SimpleClientHttpRequestFactory;
import org.springframework.web.client.ResourceAccessException;
import org.springframework.web.client.RestClient;
import org.springframework.web.client.RestTemplate;

@SuppressWarnings("removal") // Applications still use RestTemplate.
class RollcallBlockingLoadBalancerTest {
    private final MockRegistry registry = Fleet.registry();
    private final Fleet users = Fleet.start(registry, "user-service", "1.0.0", "1.0.0");
    private final ApplicationContextRunner app = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(
                    RollcallAutoConfiguration.class,
                    RollcallLoadBalancerAutoConfiguration.class,
                    RollcallBlockingLoadBalancerAutoConfiguration.class,
                    org.springframework.cloud.loadbalancer.config.LoadBalancerAutoConfiguration.class,
                    BlockingLoadBalancerClientAutoConfiguration.class,
                    LoadBalancerAutoConfiguration.class))
            .withUserConfiguration(Clients.class)
            .withPropertyValues(LongTimeouts.properties(registry.uri()));

    @AfterEach
    void stop() {
        users.close();
        registry.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "org.springframework.retry"})
    void isUsedWithAndWithoutSpringRetry(String hiddenPackage) {
        users.kill(1);
        app.withClassLoader(new FilteredClassLoader(hiddenPackage.isEmpty() ? "nothing" : hiddenPackage))
                .run(context -> {
                    assertThat(context).hasNotFailed();
                    assertThat(context.getBeansOfType(RetryLoadBalancerInterceptor.class))
                            .hasSize(hiddenPackage.isEmpty() ? 1 : 0);
                    for (int i = 0; i < 5; i++) {
                        assertThat(getWithRestClient(context)).isEqualTo("u-2");
                        assertThat(getWithRestTemplate(context)).isEqualTo("u-2");
                    }
                });
    }

    @Test
    void balancesClientsThatAreDerivedFromTemplate() {
        users.kill(1);
        app.run(context -> {
            RestTemplate bean = context.getBean(RestTemplate.class);
            RestTemplate copy = new RestTemplate();
            copy.setInterceptors(bean.getInterceptors());

            for (RestClient client : List.of(
                    RestClient.create(bean),
                    RestClient.create(copy),
                    RestClient.builder(bean)
                            .requestFactory(new SimpleClientHttpRequestFactory())
                            .build())) {
                for (int i = 0; i < 4; i++) {
                    assertThat(client.post()
                                    .uri("http://user-service/")
                                    .body("order")
                                    .retrieve()
                                    .body(String.class))
                            .isEqualTo("u-2");
                }
            }
            bean.getInterceptors().add((request, body, execution) -> execution.execute(request, body));
            assertThat(copy.getForObject("http://user-service/", String.class)).isEqualTo("u-2");
        });
    }

    @Test
    void lifecycleIsCalledForEachAttempt() {
        users.kill(1);
        app.withBean(RecordedLifecycle.class).run(context -> {
            RecordedLifecycle lifecycle = context.getBean(RecordedLifecycle.class);
            while (!lifecycle.calls().contains("FAILED u-1")) {
                getWithRestClient(context);
            }

            assertThat(lastCalls(lifecycle, 6))
                    .containsExactly(
                            "start", "request u-1", "FAILED u-1", "start", "request u-2", "SUCCESS u-2 200 OK");
        });
    }

    @Test
    void notifiesLifecycleIfNoInstanceIsEligible() {
        app.withBean(RecordedLifecycle.class).run(context -> {
            assertThatThrownBy(() -> context.getBean(RestClient.Builder.class)
                            .build()
                            .get()
                            .uri("http://no-such-service/")
                            .retrieve()
                            .body(String.class))
                    .isInstanceOf(ResourceAccessException.class)
                    .hasCauseInstanceOf(ServiceCallException.class)
                    .hasMessageContaining("no instance of no-such-service may take this request");
            assertThat(context.getBean(RecordedLifecycle.class).calls()).containsExactly("start", "DISCARD nobody");
        });
    }

    @Test
    void exceptionListsTheInstancesThatWereTried() {
        users.kill(1);
        users.kill(2);
        app.run(context -> assertThatThrownBy(() -> getWithRestClient(context))
                .isInstanceOf(ResourceAccessException.class)
                .cause()
                .isInstanceOf(ServiceCallException.class)
                .hasMessageContaining("GET http://user-service/... got no response from user-service")
                .hasMessageContaining("u-1 127.0.0.1")
                .hasMessageContaining("u-2 127.0.0.1"));
    }

    @Test
    void transformersSeeEachAttemptOnce() {
        List<String> receivedHosts = new ArrayList<>();
        users.add("2.0.0", exchange -> {
            receivedHosts.add(forwardedHosts(exchange));
            HttpInstance.sendResponse(exchange, 200, "u-3");
        });
        users.kill(1);
        users.kill(2);
        List<String> instances = new ArrayList<>();
        app.withPropertyValues("spring.cloud.loadbalancer.x-forwarded.enabled=true")
                .withBean(LoadBalancerRequestTransformer.class, () -> new Transformer(instances))
                .run(context -> {
                    while (instances.size() < 2) {
                        getWithRestClient(context);
                    }

                    assertThat(receivedHosts).isNotEmpty().allMatch("[127.0.0.1]"::equals);
                });
    }

    private static String forwardedHosts(HttpExchange exchange) {
        return String.valueOf(exchange.getRequestHeaders().get("X-Forwarded-Host"));
    }

    @Test
    void callbacksReceiveEachInstance() {
        users.kill(1);
        List<String> selectedIds = new ArrayList<>();
        app.withBean(
                        SelectedInstanceCallback.class,
                        () -> instance -> selectedIds.add(String.valueOf(instance.getInstanceId())))
                .run(context -> {
                    while (!selectedIds.contains("u-1")) {
                        getWithRestClient(context);
                    }

                    assertThat(selectedIds).endsWith("u-1", "u-2");
                });
    }

    @Test
    void requestAttributesTakePrecedence() {
        app.withPropertyValues("rollcall.services.user-service.strategy=ring-hash")
                .run(context -> {
                    RestClient client =
                            context.getBean(RestClient.Builder.class).build();
                    List<String> instanceIds = Stream.of("a", "a", "a", "a", "a", "a")
                            .map(key -> client.get()
                                    .uri("http://user-service/")
                                    .attribute(RequestContext.class.getName(), RequestContext.keyed(key))
                                    .retrieve()
                                    .body(String.class))
                            .distinct()
                            .toList();

                    assertThat(instanceIds).hasSize(1);
                });
    }

    @ParameterizedTest
    @ValueSource(strings = {"nothing", "org.springframework.retry"})
    void delegatesExcludedServicesToSpring(String hiddenPackage) {
        int port = URI.create("http://" + users.instance(1).instance().build().authority())
                .getPort();
        app.withClassLoader(new FilteredClassLoader(hiddenPackage))
                .withConfiguration(AutoConfigurations.of(
                        org.springframework.cloud.client.discovery.simple.SimpleDiscoveryClientAutoConfiguration.class,
                        org.springframework.cloud.client.discovery.composite.CompositeDiscoveryClientAutoConfiguration
                                .class,
                        org.springframework.cloud.commons.util.UtilAutoConfiguration.class))
                .withPropertyValues(
                        "spring.cloud.discovery.client.simple.instances.legacy[0].uri=http://127.0.0.1:" + port)
                .run(context -> assertThat(context.getBean(RestClient.Builder.class)
                                .build()
                                .get()
                                .uri("http://legacy/")
                                .retrieve()
                                .body(String.class))
                        .isEqualTo("u-1"));
    }

    @Test
    void customInterceptorTakesPrecedence() {
        BlockingLoadBalancerInterceptor customInterceptor = (request, body, execution) -> {
            throw new UnsupportedOperationException("the application's own");
        };
        app.withBean("own", BlockingLoadBalancerInterceptor.class, () -> customInterceptor)
                .withClassLoader(new FilteredClassLoader("org.springframework.retry"))
                .run(context -> assertThat(context).doesNotHaveBean(RollcallLoadBalancerInterceptor.class));
    }

    @Test
    void customCustomizerTakesPrecedence() {
        app.withBean("own", RestTemplateCustomizer.class, () -> restTemplate -> {})
                .run(context -> assertThat(context.getBeansOfType(RestTemplateCustomizer.class))
                        .containsOnlyKeys("own"));
    }

    @Test
    void isInjectedAsSpringInterceptor() {
        app.run(context -> assertThat(context.getBean(LoadBalancerInterceptor.class))
                .isInstanceOf(RollcallLoadBalancerInterceptor.class));
    }

    @Test
    void canBeDisabled() {
        app.withPropertyValues("rollcall.loadbalancer.enabled=false")
                .run(context ->
                        assertThat(context).hasNotFailed().doesNotHaveBean(RollcallLoadBalancerInterceptor.class));
    }

    @Test
    void springWebIsOptional() {
        app.withClassLoader(new FilteredClassLoader("org.springframework.web", "org.springframework.http"))
                .run(context -> assertThat(context)
                        .hasNotFailed()
                        .doesNotHaveBean(RollcallBlockingLoadBalancerAutoConfiguration.class));
    }

    private static List<String> lastCalls(RecordedLifecycle lifecycle, int count) {
        List<String> calls = lifecycle.calls();
        return calls.subList(calls.size() - count, calls.size());
    }

    private static @Nullable String getWithRestClient(AssertableApplicationContext context) {
        return context.getBean(RestClient.Builder.class)
                .build()
                .get()
                .uri("http://user-service/")
                .retrieve()
                .body(String.class);
    }

    private static @Nullable String getWithRestTemplate(AssertableApplicationContext context) {
        return context.getBean(RestTemplate.class).getForObject("http://user-service/", String.class);
    }

    private record Transformer(List<String> instances) implements LoadBalancerRequestTransformer {
        @Override
        public HttpRequest transformRequest(HttpRequest request, @Nullable ServiceInstance instance) {
            instances.add(String.valueOf(instance));
            return request;
        }
    }

    @Configuration(proxyBeanMethods = false)
    static class Clients {
        @Bean
        @LoadBalanced
        RestClient.Builder restClientBuilder() {
            return RestClient.builder();
        }

        @Bean
        @LoadBalanced
        RestTemplate restTemplate() {
            return new RestTemplate();
        }
    }
}
