package io.rollcall.spring.cloud.loadbalancer;

import static io.rollcall.testing.process.TestTimeouts.AWAIT_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.rollcall.Rollcall;
import io.rollcall.loadbalancer.route.RequestMatch;
import io.rollcall.loadbalancer.route.Route;
import io.rollcall.loadbalancer.route.Subset;
import io.rollcall.mock.MockRegistry;
import io.rollcall.model.RequestContext;
import io.rollcall.spring.RollcallBuilderCustomizer;
import io.rollcall.spring.autoconfigure.RollcallAutoConfiguration;
import io.rollcall.spring.cloud.RollcallDiscoveryClientAutoConfiguration;
import io.rollcall.spring.internal.call.AttemptListener;
import io.rollcall.spring.internal.call.BalancedByRollcall;
import io.rollcall.spring.internal.call.BalancedServices;
import io.rollcall.spring.internal.call.Hint;
import io.rollcall.spring.internal.call.SpringRequest;
import io.rollcall.spring.testing.Fleet;
import io.rollcall.spring.testing.SecondVersion;
import io.rollcall.testing.LongTimeouts;
import java.io.IOException;
import java.net.ConnectException;
import java.net.SocketException;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.loadbalancer.DefaultRequest;
import org.springframework.cloud.client.loadbalancer.LoadBalancerClient;
import org.springframework.cloud.client.loadbalancer.Request;
import org.springframework.cloud.client.loadbalancer.RequestData;
import org.springframework.cloud.client.loadbalancer.RequestDataContext;
import org.springframework.cloud.loadbalancer.annotation.LoadBalancerClients;
import org.springframework.cloud.loadbalancer.config.BlockingLoadBalancerClientAutoConfiguration;
import org.springframework.cloud.loadbalancer.config.LoadBalancerAutoConfiguration;
import org.springframework.cloud.loadbalancer.core.RandomLoadBalancer;
import org.springframework.cloud.loadbalancer.core.ReactorLoadBalancer;
import org.springframework.cloud.loadbalancer.core.RoundRobinLoadBalancer;
import org.springframework.cloud.loadbalancer.core.SelectedInstanceCallback;
import org.springframework.cloud.loadbalancer.core.ServiceInstanceListSupplier;
import org.springframework.cloud.loadbalancer.support.LoadBalancerClientFactory;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.Environment;
import org.springframework.http.HttpHeaders;
import org.springframework.http.HttpMethod;
import org.springframework.util.LinkedMultiValueMap;

class RollcallLoadBalancerTest {

    private final MockRegistry registry = Fleet.registry();
    private final Fleet users = Fleet.start(registry, "user-service", "1.0.0", "1.1.0", "2.0.0");
    private final ApplicationContextRunner app = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(
                    RollcallAutoConfiguration.class,
                    RollcallLoadBalancerAutoConfiguration.class,
                    LoadBalancerAutoConfiguration.class,
                    BlockingLoadBalancerClientAutoConfiguration.class,
                    org.springframework.cloud.client.loadbalancer.LoadBalancerAutoConfiguration.class))
            .withPropertyValues(LongTimeouts.properties(registry.uri()));

    @AfterEach
    void stop() {
        users.close();
        registry.close();
    }

    @Test
    void selectsInstanceByServicePolicy() {
        app.withPropertyValues("rollcall.services.user-service.require.version=2.x")
                .run(context -> assertThat(collectChosenIds(context.getBean(LoadBalancerClient.class), request()))
                        .containsOnly("u-3"));
    }

    @Test
    void routesByRequestHeader() {
        app.withBean(RollcallBuilderCustomizer.class, RollcallLoadBalancerTest::canary)
                .run(context -> {
                    LoadBalancerClient client = context.getBean(LoadBalancerClient.class);

                    assertThat(collectChosenIds(client, request("x-canary", "true")))
                            .containsOnly("u-3");
                    assertThat(collectChosenIds(client, request())).containsOnly("u-1", "u-2");
                });
    }

    @Test
    void readsHintFromHeader() {
        app.withPropertyValues(
                        "rollcall.services.user-service.routes[0].to.version.same-as=x-sc-lb-hint",
                        "spring.cloud.loadbalancer.hint.user-service=2.0.0")
                .run(context -> assertThat(collectChosenIds(
                                context.getBean(LoadBalancerClient.class),
                                new RequestDataContext(data(new HttpHeaders()), "2.0.0")))
                        .containsOnly("u-3"));
    }

    @Test
    void appliesPushedUpdatesImmediately() {
        app.run(context -> {
            LoadBalancerClient client = context.getBean(LoadBalancerClient.class);
            assertThat(collectChosenIds(client, request())).contains("u-1");

            registry.deregister("user-service", "u-1");

            await().untilAsserted(() ->
                    assertThat(collectChosenIds(client, request())).doesNotContain("u-1"));
        });
    }

    @Test
    void selectsNothingIfServiceHasNoInstances() {
        app.run(context -> assertThat(context.getBean(LoadBalancerClient.class).choose("no-such-service"))
                .isNull());
    }

    @Test
    void countsCallsButNotSelections() {
        app.run(context -> {
            LoadBalancerClient client = context.getBean(LoadBalancerClient.class);
            Rollcall rollcall = context.getBean(Rollcall.class);
            client.choose("user-service");
            assertThat(inFlight(rollcall)).isZero();

            int inFlightDuringCall = client.execute("user-service", instance -> inFlight(rollcall));

            assertThat(inFlightDuringCall).isEqualTo(1);
            assertThat(inFlight(rollcall)).isZero();
        });
    }

    @Test
    void failedCallsCountAgainstTheirInstance() {
        app.run(context -> {
            LoadBalancerClient client = context.getBean(LoadBalancerClient.class);
            List<String> failedIds = new ArrayList<>();
            for (int i = 0; i < 2; i++) {
                ServiceInstance target =
                        failedIds.isEmpty() ? client.choose("user-service") : choose(client, failedIds.get(0));
                failedIds.add(target.getInstanceId());
                assertThatThrownBy(() -> client.execute("user-service", target, instance -> {
                            throw new SocketException("on purpose");
                        }))
                        .isInstanceOf(IOException.class);
            }

            await().untilAsserted(() ->
                    assertThat(collectChosenIds(client, request())).doesNotContain(failedIds.get(0)));
        });
    }

    @Test
    void skipsInstanceThatRefusesConnections() {
        users.kill(1);
        users.kill(2);
        app.run(context -> {
            LoadBalancerClient client = context.getBean(LoadBalancerClient.class);
            for (String deadId : List.of("u-1", "u-2")) {
                assertThatThrownBy(() -> client.execute("user-service", choose(client, deadId), instance -> {
                            throw new ConnectException("Connection refused");
                        }))
                        .isInstanceOf(IOException.class);
            }

            await().untilAsserted(() ->
                    assertThat(collectChosenIds(client, request())).containsOnly("u-3"));
        });
    }

    @Test
    void passesSelectedInstanceToCallbacks() {
        List<ServiceInstance> selectedInstances = new ArrayList<>();
        app.withBean(SelectedInstanceCallback.class, () -> selectedInstances::add)
                .run(context -> {
                    ServiceInstance instance =
                            context.getBean(LoadBalancerClient.class).choose("user-service");

                    assertThat(selectedInstances).containsExactly(instance);
                });
    }

    @Test
    void instancesAreListedFromTheSnapshot() {
        app.run(context -> {
            ServiceInstanceListSupplier supplier = context.getBean(LoadBalancerClientFactory.class)
                    .getInstance("user-service", ServiceInstanceListSupplier.class);

            assertThat(supplier.getServiceId()).isEqualTo("user-service");
            assertThat(supplier.get().next().block(AWAIT_TIMEOUT))
                    .extracting(ServiceInstance::getInstanceId)
                    .containsExactlyInAnyOrder("u-1", "u-2", "u-3");
        });
    }

    @Test
    void instanceHasNoSchemeSoRequestSchemeIsKept() {
        app.run(context -> {
            LoadBalancerClient client = context.getBean(LoadBalancerClient.class);
            ServiceInstance instance = client.choose("user-service");

            assertThat(client.reconstructURI(instance, URI.create("ws://user-service/x")))
                    .hasScheme("ws")
                    .hasHost("127.0.0.1")
                    .hasPort(instance.getPort());
        });
    }

    @Test
    void callsWorkWithoutLifecycleBeans() {
        app.run(context -> {
            SpringRequest request = new SpringRequest(
                    "user-service",
                    BalancedServices.parts(data(new HttpHeaders())),
                    new Hint("", "default"),
                    false,
                    () -> true);

            assertThat(context.getBean(BalancedServices.class).find("user-service"))
                    .hasValueSatisfying(service -> assertThat(service.listener().onStart(request, null))
                            .isSameAs(AttemptListener.NONE));
        });
    }

    @Test
    void delegatesExcludedServicesToSpring() {
        app.withPropertyValues("rollcall.loadbalancer.exclude=billing,User-Service")
                .run(context -> {
                    assertThat(balancer(context.getBean(LoadBalancerClientFactory.class), "user-service"))
                            .isInstanceOf(RoundRobinLoadBalancer.class);
                    assertThat(balancer(context.getBean(LoadBalancerClientFactory.class), "other"))
                            .isInstanceOf(BalancedByRollcall.class);
                });
    }

    @Test
    void delegatesStaticallyConfiguredServicesToSpring() {
        app.withPropertyValues("spring.cloud.discovery.client.simple.instances.legacy[0].uri=http://127.0.0.1:9")
                .run(context -> assertThat(balancer(context.getBean(LoadBalancerClientFactory.class), "legacy"))
                        .isInstanceOf(RoundRobinLoadBalancer.class));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "rollcall.loadbalancer.exclude=billing",
                "spring.cloud.discovery.client.simple.instances.billing[0].uri=http://127.0.0.1:9"
            })
    void logsNoSpringCacheAdviceAtStartup(String property) {
        app.withBean("caffeineWarnLogger", Object.class) // Spring Cloud's bean name
                .withPropertyValues(property)
                .run(context -> assertThat(context).doesNotHaveBean("caffeineWarnLogger"));
    }

    @ParameterizedTest
    @ValueSource(classes = {ForThisService.class, ForAllServices.class, Late.ForAllServices.class})
    void customLoadBalancerTakesPrecedence(Class<?> configuration) {
        app.withUserConfiguration(configuration)
                .run(context -> assertThat(balancer(context.getBean(LoadBalancerClientFactory.class), "user-service"))
                        .isInstanceOf(RandomLoadBalancer.class));
    }

    @ParameterizedTest
    @ValueSource(classes = {ListForAllServices.class, Late.ListForAllServices.class})
    void customInstanceSupplierTakesPrecedence(Class<?> configuration) {
        app.withConfiguration(AutoConfigurations.of(RollcallDiscoveryClientAutoConfiguration.class))
                .withUserConfiguration(configuration)
                .run(context -> assertThat(collectChosenIds(context.getBean(LoadBalancerClient.class), request()))
                        .containsOnly("u-3"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "rollcall.loadbalancer.enabled",
                "rollcall.enabled",
                "spring.cloud.discovery.enabled",
                "spring.cloud.loadbalancer.enabled"
            })
    void canBeDisabled(String property) {
        app.withPropertyValues(property + "=false")
                .run(context -> assertThat(context)
                        .hasNotFailed()
                        .doesNotHaveBean(RollcallLoadBalancerAutoConfiguration.class));
    }

    @Test
    void springCloudLoadBalancerIsOptional() {
        new ApplicationContextRunner()
                .withClassLoader(new FilteredClassLoader("org.springframework.cloud", "reactor"))
                .withConfiguration(AutoConfigurations.of(
                        RollcallAutoConfiguration.class, RollcallLoadBalancerAutoConfiguration.class))
                .withPropertyValues(LongTimeouts.properties(registry.uri()))
                .run(context -> assertThat(context).hasNotFailed().hasSingleBean(Rollcall.class));
    }

    private static RollcallBuilderCustomizer canary() {
        return rollcall -> rollcall.service(
                "user-service",
                policy -> policy.route(
                                Route.when(RequestMatch.attribute("x-canary").is("true"))
                                        .to(Subset.version("2.x")))
                        .route(Route.to(Subset.version("1.x"))));
    }

    private static Object balancer(LoadBalancerClientFactory factory, String service) {
        return factory.getInstance(service);
    }

    private static ServiceInstance choose(LoadBalancerClient client, String id) {
        return IntStream.range(0, 1_000)
                .mapToObj(i -> client.choose("user-service"))
                .filter(instance -> Objects.equals(instance.getInstanceId(), id))
                .findFirst()
                .orElseThrow();
    }

    private static List<String> collectChosenIds(LoadBalancerClient client, RequestDataContext context) {
        Request<RequestDataContext> request = new DefaultRequest<>(context);
        return IntStream.range(0, 60)
                .mapToObj(i -> client.choose("user-service", request).getInstanceId())
                .distinct()
                .toList();
    }

    private static RequestDataContext request(String... header) {
        HttpHeaders headers = new HttpHeaders();
        if (header.length > 0) {
            headers.set(header[0], header[1]);
        }
        return new RequestDataContext(data(headers));
    }

    private static RequestData data(HttpHeaders headers) {
        return new RequestData(
                HttpMethod.GET,
                URI.create("http://user-service/users/1"),
                headers,
                new LinkedMultiValueMap<>(),
                Map.of());
    }

    private static int inFlight(Rollcall rollcall) {
        return rollcall.service("user-service").explain(RequestContext.empty()).candidates().stream()
                .mapToInt(c -> Integer.parseInt(c.stats().replaceAll(".*?(\\d+) in flight.*", "$1")))
                .sum();
    }

    @Configuration(proxyBeanMethods = false)
    @org.springframework.cloud.loadbalancer.annotation.LoadBalancerClient(
            name = "user-service",
            configuration = RandomConfiguration.class)
    static class ForThisService {}

    @Configuration(proxyBeanMethods = false)
    @LoadBalancerClients(defaultConfiguration = RandomConfiguration.class)
    static class ForAllServices {}

    @Configuration(proxyBeanMethods = false)
    @LoadBalancerClients(defaultConfiguration = SecondVersion.class)
    static class ListForAllServices {}

    /**
     * Spring keeps configurations in a map by name. This class's name comes after Rollcall's, unlike the other one's.
     */
    static class Late {
        @Configuration(proxyBeanMethods = false)
        @LoadBalancerClients(defaultConfiguration = RandomConfiguration.class)
        static class ForAllServices {}

        @Configuration(proxyBeanMethods = false)
        @LoadBalancerClients(defaultConfiguration = SecondVersion.class)
        static class ListForAllServices {}
    }

    static class RandomConfiguration {
        @Bean
        ReactorLoadBalancer<ServiceInstance> random(
                Environment environment, @Nullable LoadBalancerClientFactory factory) {
            String name = LoadBalancerClientFactory.getName(environment);
            ObjectProvider<ServiceInstanceListSupplier> instances =
                    Objects.requireNonNull(factory).getLazyProvider(name, ServiceInstanceListSupplier.class);
            return new RandomLoadBalancer(instances, name);
        }
    }
}
