package io.rollcall.spring;

import static io.rollcall.testing.process.TestTimeouts.AWAIT_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import feign.Client;
import feign.Request;
import feign.Response;
import io.rollcall.Rollcall;
import io.rollcall.health.HealthCheck;
import io.rollcall.mock.MockRegistry;
import io.rollcall.registration.RegistrationOptions;
import io.rollcall.spring.internal.registration.GrpcSpringPortCheck;
import io.rollcall.spring.testing.Fleet;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.LivenessState;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.cache.concurrent.ConcurrentMapCacheManager;
import org.springframework.cloud.client.DefaultServiceInstance;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.client.discovery.ReactiveDiscoveryClient;
import org.springframework.cloud.client.discovery.simple.SimpleDiscoveryClient;
import org.springframework.cloud.client.discovery.simple.SimpleDiscoveryProperties;
import org.springframework.cloud.client.loadbalancer.DefaultRequest;
import org.springframework.cloud.client.loadbalancer.LoadBalancerClient;
import org.springframework.cloud.client.loadbalancer.RequestData;
import org.springframework.cloud.client.loadbalancer.RequestDataContext;
import org.springframework.cloud.client.serviceregistry.Registration;
import org.springframework.cloud.loadbalancer.blocking.client.BlockingLoadBalancerClient;
import org.springframework.cloud.loadbalancer.cache.LoadBalancerCacheManager;
import org.springframework.cloud.loadbalancer.core.ServiceInstanceListSupplier;
import org.springframework.cloud.loadbalancer.support.LoadBalancerClientFactory;
import org.springframework.cloud.openfeign.loadbalancer.FeignBlockingLoadBalancerClient;
import org.springframework.context.ApplicationListener;
import org.springframework.context.event.ContextRefreshedEvent;
import org.springframework.http.HttpHeaders;
import org.springframework.http.HttpMethod;
import org.springframework.stereotype.Component;
import org.springframework.util.CollectionUtils;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/**
 * Checks that a migrated application keeps what its old starter did, or gets a warning. Also runs on Spring Boot 3.5.
 */
@Isolated("reads what the process prints")
@ExtendWith(OutputCaptureExtension.class)
class OldStarterBehaviorTest {
    private static final String HEALTH_CHECK = "eureka.client.healthcheck.enabled=true";
    private static final String PROBES = "management.endpoint.health.probes.enabled=true";

    private final MockRegistry registry = Fleet.registry();
    private final String eureka =
            "eureka.client.service-url.defaultZone=http://127.0.0.1:" + registry.port() + "/eureka";

    @AfterEach
    void stopRegistry() {
        registry.close();
    }

    @Test
    void eurekaHealthCheckFollowsAllIndicators(@TempDir Path folder) throws IOException {
        Path disk = Files.createDirectory(folder.resolve("disk"));
        try (var app = application(
                        eureka,
                        HEALTH_CHECK,
                        PROBES,
                        "rollcall.health-checks.interval=50ms",
                        "management.health.diskspace.path=" + disk)
                .run()) {
            awaitStatus("UP");
            Files.delete(disk);
            awaitStatus("DOWN");
            Files.createDirectory(disk);
            awaitStatus("UP");
            AvailabilityChangeEvent.publish(app, LivenessState.BROKEN);
            awaitStatus("DOWN");
        }
    }

    /** The checks run only once, before the application is live and ready. */
    @Test
    void eurekaHealthCheckPassesDuringStartup() {
        ApplicationListener<ContextRefreshedEvent> slowStartup = event -> awaitStatus("UP");
        application(
                        eureka,
                        HEALTH_CHECK,
                        PROBES,
                        "rollcall.health-checks.interval=1h",
                        "rollcall.health-checks.timeout=1m",
                        "rollcall.registration.follow-readiness=false")
                .sources(CheckNamedLikeIndicator.class)
                .listeners(slowStartup)
                .run()
                .close();
    }

    @ParameterizedTest
    @CsvSource({
        "x=y, *",
        "rollcall.registration.health-indicators[0]=ping, ping",
        "rollcall.registration.health-indicators=, ''",
        "eureka.client.healthcheck.enabled=false, ''"
    })
    void listedIndicatorsTakePrecedenceOverEurekaHealthCheck(String setting, String expected) {
        try (var app = smallApplication(eureka, HEALTH_CHECK).run("--" + setting)) {
            assertThat(String.join(
                            ",",
                            app.getBean(RollcallProperties.class).registration().healthIndicators()))
                    .isEqualTo(expected);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "spring.cloud.consul.discovery.health-check-path=/health, 1",
        "spring.cloud.consul.discovery.register-health-check=false, 0",
        "spring.cloud.consul.discovery.register=false, 0",
        "spring.cloud.consul.discovery.heartbeat.enabled=true, 0",
        "rollcall.registration.health-indicators[0]=ping, 0",
        "rollcall.registry=static:users=127.0.0.1:1, 0"
    })
    void warnsOnceIfConsulHealthCheckIsLost(String setting, int warnings, CapturedOutput output) {
        smallApplication(
                        "spring.cloud.consul.port=" + registry.port(),
                        "spring.cloud.consul.discovery.heartbeat.use-actuator-health=false",
                        setting)
                .run()
                .close();

        assertThat(output.getOut().lines().filter(line -> line.contains("health-indicators")))
                .hasSize(warnings);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            eureka.instance.home-page-url=http://shop/orders | 1
            eureka.instance.home-page-url-path=/orders | 1
            eureka.instance.home-page-url-path=/ | 0
            eureka.instance.a-s-g-name=orders eureka.instance.home-page-url-path=/orders | 1
            eureka.instance.initial-status=UP | 0
            eureka.instance.a-s-g-name=orders | 1
            eureka.instance.data-center-info.name=Amazon | 1
            eureka.client.on-demand-update-status-change=false | 1
            eureka.client.should-unregister-on-shutdown=false | 1
            eureka.client.should-unregister-on-shutdown=true | 0
            spring.cloud.consul.discovery.deregister=false | 1
            spring.cloud.consul.discovery.deregister=false spring.cloud.consul.discovery.register=false | 0
            spring.cloud.nacos.discovery.naming-load-cache-at-start=true spring.cloud.nacos.discovery.register-enabled=false | 1
            spring.cloud.nacos.discovery.naming-load-cache-at-start=true rollcall.discovery.snapshot-directory=target/snapshots | 0
            """)
    void logsOneWarningForAllLostSettings(String settings, int warnings, CapturedOutput output) {
        smallApplication(settings.split(" ")).run().close();

        assertThat(output.getOut().lines().filter(line -> line.contains("Rollcall ignores old settings")))
                .hasSize(warnings);
    }

    @Test
    void showsNacosMetadataWithoutRegisteringIt(CapturedOutput output) {
        String nacos = "spring.cloud.nacos.discovery.";
        try (var app = application(
                        nacos + "server-addr=127.0.0.1:" + registry.port(),
                        nacos + "weight=2.5",
                        nacos + "cluster-name=HZ")
                .run()) {
            awaitStatus("UP");
            ServiceInstanceListSupplier supplier = app.getBean(LoadBalancerClientFactory.class)
                    .getInstance("orders", ServiceInstanceListSupplier.class);

            assertThat(List.of(
                            supplier.get().blockFirst(AWAIT_TIMEOUT).get(0),
                            app.getBean(DiscoveryClient.class)
                                    .getInstances("orders")
                                    .get(0),
                            app.getBean(LoadBalancerClient.class).choose("orders")))
                    .allSatisfy(instance -> assertThat(instance.getMetadata())
                            .containsEntry("nacos.weight", "2.5")
                            .containsEntry("nacos.cluster", "HZ")
                            .containsEntry("nacos.healthy", "true"));
            assertThat(app.getBean(Rollcall.class)
                            .service("orders")
                            .instances()
                            .get(0)
                            .metadata())
                    .doesNotContainKeys("nacos.weight", "nacos.cluster", "nacos.healthy");
            assertThat(output).doesNotContain("Feign client", "do not use the LoadBalancerClient");
        }
    }

    @Test
    void runsFeignSubclassAndWarnsAboutCustomClients(CapturedOutput output) throws IOException {
        registry.add("users", "http://127.0.0.1:7001");
        Request request = Request.create(Request.HttpMethod.GET, "http://users/", Map.of(), Request.Body.empty(), null);
        try (var app = application(eureka)
                        .sources(MarkingFeignClient.class, CustomLoadBalancerClient.class)
                        .run();
                Response response = app.getBean(Client.class).execute(request, new Request.Options())) {
            assertThat(response.reason()).isEqualTo("marked");
            assertThat(response.request().url()).isEqualTo("http://127.0.0.1:7001/");
            assertThat(output)
                    .containsOnlyOnce("MarkingFeignClient extends")
                    .containsOnlyOnce("CustomLoadBalancerClient. Next");
        }
    }

    @Test
    void adviceForStickySessionsKeepsTheCookieWorking() {
        String stickySetting = "spring.cloud.loadbalancer.clients.shop.configurations=request-based-sticky-session";
        assertThatThrownBy(() -> application(eureka, stickySetting).run())
                .hasMessageContaining("rollcall.loadbalancer.exclude");

        registry.add("shop", "http://127.0.0.1:7001");
        registry.add("shop", "http://127.0.0.1:7002");
        try (var app = application(eureka, stickySetting, "rollcall.loadbalancer.exclude=shop")
                .run()) {
            LoadBalancerClient client = app.getBean(LoadBalancerClient.class);
            String id = client.choose("shop").getInstanceId();
            var cookies = CollectionUtils.toMultiValueMap(Map.of("sc-lb-instance-id", List.of(id)));
            var request = new DefaultRequest<>(new RequestDataContext(
                    new RequestData(HttpMethod.GET, URI.create("http://shop/"), new HttpHeaders(), cookies, Map.of())));

            for (int i = 0; i < 4; i++) {
                assertThat(client.choose("shop", request).getInstanceId()).isEqualTo(id);
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"spring.cloud.nacos.server-addr=, 7002", "rollcall.registry=nacos://, 7001"})
    void customBalancerGetsInstancesOfAlibabasClientWhileOldKeysApply(String setting, int port) {
        registry.add("users", "http://127.0.0.1:7001");
        try (var app = application(setting + "127.0.0.1:" + registry.port())
                .sources(AlibabaClient.class)
                .run()) {
            ServiceInstanceListSupplier supplier = app.getBean(LoadBalancerClientFactory.class)
                    .getInstance("users", ServiceInstanceListSupplier.class);

            assertThat(supplier.get().blockFirst(AWAIT_TIMEOUT))
                    .extracting(ServiceInstance::getPort)
                    .containsExactly(port);
            assertThat(app.getBean(LoadBalancerClient.class).choose("users").getPort())
                    .isEqualTo(7001);
        }
    }

    /** A gray-release balancer reads a thread-local when it receives the list. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void suppliesCachedAlibabaInstancesOnCallersThread(boolean reactive) {
        SpringApplicationBuilder builder = application("spring.cloud.nacos.server-addr=127.0.0.1:" + registry.port())
                .web(WebApplicationType.NONE)
                .sources(AlibabaClient.class, InstanceCache.class);
        if (reactive) {
            builder.sources(ReactiveAlibabaClient.class);
        }
        try (var app = builder.run()) {
            ServiceInstanceListSupplier supplier = app.getBean(LoadBalancerClientFactory.class)
                    .getInstance("users", ServiceInstanceListSupplier.class);

            assertThat(supplier.get().map(instances -> Thread.currentThread()).blockLast(AWAIT_TIMEOUT))
                    .isSameAs(Thread.currentThread());
            ServiceInstance instance = supplier.get().blockLast(AWAIT_TIMEOUT).get(0);
            assertThat(instance.getPort()).isEqualTo(reactive ? 7003 : 7002);
            assertThat(supplier.get().blockLast(AWAIT_TIMEOUT).get(0)).isSameAs(instance);
        }
    }

    @Test
    void suppliesFirstLookupOnCallersThreadUnlessThreadMustNotBlock() {
        registry.add("users", "http://127.0.0.1:7001");
        try (var app = application(eureka, "spring.cloud.discovery.reactive.enabled=false")
                .web(WebApplicationType.NONE)
                .run()) {
            ServiceInstanceListSupplier supplier = app.getBean(LoadBalancerClientFactory.class)
                    .getInstance("users", ServiceInstanceListSupplier.class);

            assertThat(supplier.get().map(instances -> Thread.currentThread()).blockLast(AWAIT_TIMEOUT))
                    .isSameAs(Thread.currentThread());
            assertThat(supplier.get().subscribeOn(Schedulers.parallel()).blockLast(AWAIT_TIMEOUT))
                    .hasSize(1);
        }
    }

    @ParameterizedTest
    @CsvSource({"x=y, UP", "rollcall.health-checks.timeout=10ms, DOWN"})
    void allowsSlowChecksIfIndicatorsAreSelected(String setting, String status) {
        try (var app = smallApplication(
                        eureka,
                        setting,
                        "spring.application.name=orders",
                        "rollcall.instance.port=8080",
                        "rollcall.drain-delay=0s",
                        "rollcall.registration.health-indicators=*")
                .sources(SlowCheck.class)
                .run()) {
            awaitStatus(status);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "x=y, rollcall.instance.port",
        "rollcall.instance.port=8080, rollcall.instance.metadata.gRPC_port",
        "rollcall.instance.port=8080 rollcall.instance.metadata.gRPC_port=9090,",
        "rollcall.instance.port=9090,",
        "grpc.server.port=-1,",
        "rollcall.migration.ignore=grpc.server.port,",
        "rollcall.registry=static:users=127.0.0.1:1,"
    })
    void warnsIfPortOfGrpcSpringIsNotRegistered(String settings, String remedy, CapturedOutput output) {
        smallApplication(eureka, "spring.application.name=orders", "rollcall.drain-delay=0s")
                .properties(settings.split(" "))
                .sources(GrpcSpringPortCheck.class)
                .run()
                .close();

        assertThat(output.getOut().lines().filter(line -> line.contains("grpc-spring")))
                .hasSize(remedy == null ? 0 : 1)
                .allMatch(line -> line.contains("Next: set " + remedy));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void warnsOnceIfRegistrationIsReadTooEarly(boolean readsEarly, CapturedOutput output) {
        SpringApplicationBuilder builder = application(eureka);
        if (readsEarly) {
            builder.sources(EarlyRegistrationReader.class);
        }
        try (var app = builder.run()) {
            assertThat(app.getBean(Registration.class).getHost()).isNotEmpty();
            assertThat(output.getOut().lines().filter(line -> line.contains("Registration was used")))
                    .hasSize(readsEarly ? 1 : 0);
        }
    }

    private void awaitStatus(String status) {
        await().untilAsserted(() -> assertThat(registry.instances("orders"))
                .extracting(instance -> instance.status().name())
                .containsExactly(status));
    }

    private static SpringApplicationBuilder application(String... settings) {
        return new SpringApplicationBuilder(TestApplication.class)
                .properties(
                        "spring.application.name=orders",
                        "server.port=0",
                        "server.address=127.0.0.1",
                        "rollcall.drain-delay=0s",
                        "rollcall.request-timeout=1m",
                        "rollcall.discovery.lookup-timeout=1m")
                .properties(settings);
    }

    private static SpringApplicationBuilder smallApplication(String... settings) {
        return new SpringApplicationBuilder(OldSettingsTest.OnlyRollcall.class)
                .web(WebApplicationType.NONE)
                .properties(settings);
    }

    @Component("nacosDiscoveryClient")
    static class AlibabaClient extends SimpleDiscoveryClient {
        AlibabaClient() {
            super(new SimpleDiscoveryProperties());
        }

        @Override
        public List<ServiceInstance> getInstances(String service) {
            return List.of(new DefaultServiceInstance("u-2", service, "127.0.0.1", 7002, false));
        }
    }

    @Component("nacosReactiveDiscoveryClient")
    static class ReactiveAlibabaClient implements ReactiveDiscoveryClient {
        @Override
        public String description() {
            return "Alibaba";
        }

        @Override
        public Flux<ServiceInstance> getInstances(String service) {
            return Flux.just(new DefaultServiceInstance("u-3", service, "127.0.0.1", 7003, false));
        }

        @Override
        public Flux<String> getServices() {
            return Flux.just("users");
        }
    }

    /** Spring Cloud's own cache needs a library that only its starter includes. */
    static class InstanceCache extends ConcurrentMapCacheManager implements LoadBalancerCacheManager {}

    static class EarlyRegistrationReader {
        EarlyRegistrationReader(Registration registration) {
            assertThat(registration.getInstanceId()).isNull();
            assertThat(registration.getHost()).isEmpty();
        }
    }

    /** Takes longer than the SDK's default timeout. */
    static class SlowCheck implements RegistrationOptionsCustomizer {
        @Override
        public void customize(RegistrationOptions.Builder options) {
            options.healthCheck(
                    "pool", Mono.delay(Duration.ofMillis(1_200)).thenReturn(HealthCheck.Result.up())::block);
        }
    }

    static class CheckNamedLikeIndicator implements RegistrationOptionsCustomizer {
        @Override
        public void customize(RegistrationOptions.Builder options) {
            options.healthCheck("ping", HealthCheck.Result::up);
        }
    }

    static class CustomLoadBalancerClient extends BlockingLoadBalancerClient {
        CustomLoadBalancerClient(LoadBalancerClientFactory factory) {
            super(factory);
        }
    }

    static class MarkingFeignClient extends FeignBlockingLoadBalancerClient {
        MarkingFeignClient(LoadBalancerClient client, LoadBalancerClientFactory factory) {
            super(
                    (request, options) ->
                            Response.builder().request(request).status(200).build(),
                    client,
                    factory,
                    List.of());
        }

        @Override
        public Response execute(Request request, Request.Options options) throws IOException {
            return super.execute(request, options).toBuilder().reason("marked").build();
        }
    }
}
