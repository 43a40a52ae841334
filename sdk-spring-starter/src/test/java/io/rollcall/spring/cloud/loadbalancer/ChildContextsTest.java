package io.rollcall.spring.cloud.loadbalancer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.argumentSet;

import io.rollcall.spring.autoconfigure.RollcallAutoConfiguration;
import io.rollcall.spring.internal.call.BalancedServices;
import io.rollcall.spring.testing.RecordedLifecycle;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.cloud.client.DefaultServiceInstance;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.loadbalancer.DefaultRequest;
import org.springframework.cloud.client.loadbalancer.LoadBalancerClient;
import org.springframework.cloud.client.loadbalancer.RequestData;
import org.springframework.cloud.client.loadbalancer.RequestDataContext;
import org.springframework.cloud.gateway.route.RouteRefreshListener;
import org.springframework.cloud.loadbalancer.annotation.LoadBalancerClientSpecification;
import org.springframework.cloud.loadbalancer.config.BlockingLoadBalancerClientAutoConfiguration;
import org.springframework.cloud.loadbalancer.config.LoadBalancerAutoConfiguration;
import org.springframework.cloud.loadbalancer.core.ReactorServiceInstanceLoadBalancer;
import org.springframework.cloud.loadbalancer.core.SelectedInstanceCallback;
import org.springframework.cloud.loadbalancer.core.ServiceInstanceListSupplier;
import org.springframework.cloud.loadbalancer.support.LoadBalancerClientFactory;
import org.springframework.cloud.loadbalancer.support.ServiceInstanceListSuppliers;
import org.springframework.context.ApplicationContextInitializer;
import org.springframework.context.annotation.Bean;
import org.springframework.http.HttpHeaders;
import org.springframework.http.HttpMethod;
import reactor.core.publisher.Mono;

/** Tests which services get a child context. */
class ChildContextsTest {
    private static final ApplicationContextRunner APP = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(
                    RollcallAutoConfiguration.class,
                    RollcallLoadBalancerAutoConfiguration.class,
                    LoadBalancerAutoConfiguration.class,
                    BlockingLoadBalancerClientAutoConfiguration.class))
            .withPropertyValues("rollcall.registry=static:users=127.0.0.1:9");

    static Stream<Arguments> applications() {
        return Stream.of(
                argumentSet("defaults", APP, false),
                argumentSet("global lifecycle", APP.withBean(RecordedLifecycle.class), false),
                argumentSet("name without configuration", withSpecification("users"), false),
                argumentSet(
                        "configuration of another service",
                        withSpecification("billing", RecordedLifecycle.class),
                        false),
                argumentSet("configuration of the service", withSpecification("users", RecordedLifecycle.class), true),
                argumentSet("default configuration", withSpecification("default.App", RecordedLifecycle.class), true),
                argumentSet("excluded", APP.withPropertyValues("rollcall.loadbalancer.exclude=USERS"), true),
                argumentSet(
                        "static instances",
                        APP.withPropertyValues(
                                "spring.cloud.discovery.client.simple.instances.users[0].uri=http://127.0.0.1:9"),
                        true),
                argumentSet(
                        "global supplier",
                        APP.withBean(
                                ServiceInstanceListSupplier.class, () -> ServiceInstanceListSuppliers.from("users")),
                        true),
                argumentSet(
                        "global balancer",
                        APP.withBean(ReactorServiceInstanceLoadBalancer.class, () -> request -> Mono.empty()),
                        true));
    }

    @ParameterizedTest
    @MethodSource("applications")
    void startsContextOnlyIfNeededAndRebuildsNoRoutes(ApplicationContextRunner app, boolean needsContext) {
        app.run(context -> {
            List<Object> routeRefreshes = new ArrayList<>();
            context.addApplicationListener(new RouteRefreshListener(routeRefreshes::add));

            context.getBean(BalancedServices.class).find("users");

            assertThat(routeRefreshes).isEmpty();
            assertThat(context.getBean(LoadBalancerClientFactory.class).getContextNames())
                    .hasSize(needsContext ? 1 : 0);
        });
    }

    @ParameterizedTest
    @MethodSource("applications")
    void decidesAlikeWithGeneratedInitializers(ApplicationContextRunner app, boolean needsContext) {
        ApplicationContextInitializer<?> template = child -> {};
        app.run(context -> {
            LoadBalancerClientFactory factory = context.getBean(LoadBalancerClientFactory.class)
                    .withApplicationContextInitializers(Map.of(
                            RollcallLoadBalancerClientFactory.BALANCED_TEMPLATE, template,
                            RollcallLoadBalancerClientFactory.EXCLUDED_TEMPLATE, template));
            factory.setApplicationContext(context.getSourceApplicationContext());

            factory.getInstance("users");

            assertThat(factory.getContextNames()).hasSize(needsContext ? 1 : 0);
            factory.destroy();
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"users", "billing"})
    void notifiesGlobalCallbackWithOrWithoutContext(String customizedService) {
        List<ServiceInstance> selections = new ArrayList<>();
        withSpecification(customizedService, RecordedLifecycle.class)
                .withBean(SelectedInstanceCallback.class, () -> selections::add)
                .run(context -> {
                    ServiceInstance instance =
                            context.getBean(LoadBalancerClient.class).choose("users");

                    assertThat(selections).containsExactly(instance);
                });
    }

    @ParameterizedTest(name = "primary supplier: {0}")
    @ValueSource(booleans = {false, true})
    void prefersSupplierOfServiceToScannedSuppliers(boolean primary) {
        withSpecification("users", UsersSupplier.class)
                .withUserConfiguration(UsersSupplier.class)
                .withBean(
                        "billingSupplier",
                        ServiceInstanceListSupplier.class,
                        () -> createSupplier("billing"),
                        definition -> definition.setPrimary(primary))
                .run(context -> assertThat(context.getBean(LoadBalancerClient.class)
                                .choose("users")
                                .getHost())
                        .isEqualTo("users.example"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"users", "billing"})
    void choosesForRequestWithoutUrlWithOrWithoutContext(String customizedService) {
        RequestData data = new RequestData(HttpMethod.GET, null, new HttpHeaders(), null, Map.of());

        withSpecification(customizedService, RecordedLifecycle.class)
                .run(context -> assertThat(context.getBean(LoadBalancerClient.class)
                                .choose("users", new DefaultRequest<>(new RequestDataContext(data)))
                                .getPort())
                        .isEqualTo(9));
    }

    static class UsersSupplier {
        @Bean
        ServiceInstanceListSupplier usersSupplier() {
            return createSupplier("users");
        }
    }

    private static ServiceInstanceListSupplier createSupplier(String service) {
        return ServiceInstanceListSuppliers.from(
                service, new DefaultServiceInstance("1", service, service + ".example", 80, false));
    }

    private static ApplicationContextRunner withSpecification(String name, Class<?>... configurations) {
        return APP.withBean(
                LoadBalancerClientSpecification.class, () -> new LoadBalancerClientSpecification(name, configurations));
    }
}
