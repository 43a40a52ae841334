package io.rollcall.spring.http;

import static io.rollcall.testing.process.TestTimeouts.AWAIT_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationRegistry;
import io.rollcall.Rollcall;
import io.rollcall.mock.MockRegistry;
import io.rollcall.spring.OwnEventLoops;
import io.rollcall.spring.autoconfigure.RollcallAutoConfiguration;
import io.rollcall.spring.testing.Fleet;
import java.net.InetSocketAddress;
import java.net.ProxySelector;
import java.net.URI;
import java.net.UnknownHostException;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.http.client.ClientHttpRequestFactoryBuilder;
import org.springframework.boot.http.client.autoconfigure.HttpClientAutoConfiguration;
import org.springframework.boot.http.client.autoconfigure.reactive.ReactiveHttpClientAutoConfiguration;
import org.springframework.boot.http.client.autoconfigure.service.HttpServiceClientPropertiesAutoConfiguration;
import org.springframework.boot.micrometer.observation.autoconfigure.ObservationAutoConfiguration;
import org.springframework.boot.restclient.autoconfigure.RestClientAutoConfiguration;
import org.springframework.boot.restclient.autoconfigure.RestClientObservationAutoConfiguration;
import org.springframework.boot.restclient.autoconfigure.service.HttpServiceClientAutoConfiguration;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.webclient.autoconfigure.WebClientAutoConfiguration;
import org.springframework.boot.webclient.autoconfigure.WebClientObservationAutoConfiguration;
import org.springframework.boot.webclient.autoconfigure.service.ReactiveHttpServiceClientAutoConfiguration;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.http.client.JdkClientHttpRequestFactory;
import org.springframework.http.client.reactive.JdkClientHttpConnector;
import org.springframework.web.client.RestClient;
import org.springframework.web.client.support.RestClientHttpServiceGroupConfigurer;
import org.springframework.web.reactive.function.client.WebClient;
import org.springframework.web.reactive.function.client.WebClientRequestException;
import org.springframework.web.reactive.function.client.support.WebClientHttpServiceGroupConfigurer;
import org.springframework.web.service.annotation.GetExchange;
import org.springframework.web.service.annotation.HttpExchange;
import org.springframework.web.service.registry.HttpServiceGroup.ClientType;
import org.springframework.web.service.registry.ImportHttpServices;
import reactor.core.publisher.Mono;

/** Tests {@code lb://user-service} in every place that accepts a URL, without Spring Cloud LoadBalancer. */
class ServiceUrlsTest {

    private final MockRegistry registry = Fleet.registry();
    private final Fleet users = Fleet.start(registry, "user-service", "1.0.0");

    private ApplicationContextRunner appWithoutPackage(String hiddenPackage) {
        return new ApplicationContextRunner()
                .withInitializer(context -> new OwnEventLoops().initialize((GenericApplicationContext) context))
                .withClassLoader(new FilteredClassLoader(hiddenPackage))
                .withConfiguration(AutoConfigurations.of(
                        RollcallAutoConfiguration.class,
                        RollcallHttpClientsAutoConfiguration.OwnClients.class,
                        RollcallHttpClientsAutoConfiguration.BalancedRestClient.class,
                        RollcallHttpClientsAutoConfiguration.BalancedWebClient.class,
                        HttpClientAutoConfiguration.class,
                        ReactiveHttpClientAutoConfiguration.class,
                        RestClientAutoConfiguration.class,
                        WebClientAutoConfiguration.class,
                        HttpServiceClientPropertiesAutoConfiguration.class,
                        HttpServiceClientAutoConfiguration.class,
                        ReactiveHttpServiceClientAutoConfiguration.class))
                .withPropertyValues(
                        "rollcall.registry=" + registry.uri(),
                        "instance=http://"
                                + users.instance(1).instance().build().authority());
    }

    @AfterEach
    void stop() {
        users.close();
        registry.close();
    }

    @ParameterizedTest
    @CsvSource({
        "orders.prod, lb://orders.prod/",
        "orders.prod, lb://app:marker@orders.prod:8080/",
        "old_stock, lb://old_stock:8080/"
    })
    void lbUrlAlwaysNamesService(String service, URI url) {
        try (Fleet fleet = Fleet.start(registry, service, "1.0.0")) {
            appWithoutPackage("org.springframework.cloud")
                    .withBean(Builders.class)
                    .run(context -> {
                        Builders builders = context.getBean(Builders.class);

                        builders.rest.build().get().uri(url).retrieve().toBodilessEntity();
                        builders.rest
                                .requestFactory(new JdkClientHttpRequestFactory())
                                .build()
                                .get()
                                .uri(url)
                                .retrieve()
                                .toBodilessEntity();
                        builders.web
                                .clientConnector(new JdkClientHttpConnector())
                                .build()
                                .get()
                                .uri(url)
                                .retrieve()
                                .toBodilessEntity()
                                .block(AWAIT_TIMEOUT);

                        assertThat(fleet.requests()).isEqualTo(3);
                        assertThat(context.getBean(Rollcall.class).watchedServices())
                                .containsExactly(service);
                    });
        }
    }

    @Test
    void explainsDnsFailureOfUndeclaredHttpsService() {
        appWithoutPackage("org.springframework.cloud").withBean(Builders.class).run(context -> {
            context.getBean(Rollcall.class).service("orders.prod");
            Builders builders = context.getBean(Builders.class);
            UnknownHostException failure = new UnknownHostException("orders.prod");
            RestClient rest = builders.rest
                    .requestFactory((url, method) -> {
                        throw failure;
                    })
                    .build();
            WebClient web = builders.web
                    .clientConnector((method, url, callback) -> Mono.error(failure))
                    .build();

            assertThatThrownBy(() ->
                            rest.get().uri("https://orders.prod/").retrieve().toBodilessEntity())
                    .hasMessageContaining("rollcall.discovery.prefetch")
                    .hasRootCause(failure);
            assertThatThrownBy(() -> web.get()
                            .uri("https://orders.prod/")
                            .retrieve()
                            .toBodilessEntity()
                            .block(AWAIT_TIMEOUT))
                    .isInstanceOf(WebClientRequestException.class)
                    .hasMessageContaining("rollcall.discovery.prefetch")
                    .hasRootCause(failure);
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"org.springframework.cloud", "org.springframework.cloud.loadbalancer"})
    void resolvesServiceUrlInBalancedBuilder(String hiddenPackage) {
        appWithoutPackage(hiddenPackage).withBean(Builders.class).run(context -> {
            Builders builders = context.getBean(Builders.class);

            assertThat(builders.rest
                            .baseUrl("lb://user-service")
                            .build()
                            .get()
                            .retrieve()
                            .body(String.class))
                    .isEqualTo("u-1");
            assertThat(builders.web
                            .build()
                            .get()
                            .uri("lb://user-service/")
                            .retrieve()
                            .bodyToMono(String.class)
                            .block(AWAIT_TIMEOUT))
                    .isEqualTo("u-1");
        });
    }

    record Builders(
            @RollcallBalanced RestClient.Builder rest,
            @RollcallBalanced WebClient.Builder web) {}

    @ParameterizedTest
    @ValueSource(strings = {"org.springframework.cloud", "org.springframework.cloud.loadbalancer"})
    void resolvesServiceUrlInDefaultGroupInterface(String hiddenPackage) {
        appWithoutPackage(hiddenPackage)
                .withUserConfiguration(DefaultGroup.class)
                .run(context -> assertThat(context.getBean(Users.class).find()).isEqualTo("u-1"));
        appWithoutPackage(hiddenPackage)
                .withUserConfiguration(ReactiveDefaultGroup.class)
                .run(context -> assertThat(context.getBean(Users.class).find()).isEqualTo("u-1"));
    }

    /** A call to an external host is not balanced and does not wait for the registry. */
    @ParameterizedTest
    @ValueSource(strings = {"org.springframework.cloud", "org.springframework.cloud.loadbalancer"})
    void supportsServiceUrlsAlongsideExternalUrls(String hiddenPackage) {
        registry.stop();

        appWithoutPackage(hiddenPackage)
                .withUserConfiguration(DefaultGroup.class)
                .run(context ->
                        assertThat(context.getBean(ExternalApi.class).find()).isEqualTo("u-1"));
        appWithoutPackage(hiddenPackage)
                .withUserConfiguration(ReactiveDefaultGroup.class)
                .run(context ->
                        assertThat(context.getBean(ExternalApi.class).find()).isEqualTo("u-1"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"org.springframework.cloud", "org.springframework.cloud.loadbalancer"})
    void resolvesServiceUrlInCustomGroupConfigurer(String hiddenPackage) {
        appWithoutPackage(hiddenPackage)
                .withPropertyValues("spring.http.serviceclient.elsewhere.base-url=http://elsewhere.example")
                .withUserConfiguration(NamedGroup.class)
                .withBean(
                        RestClientHttpServiceGroupConfigurer.class,
                        () -> groups -> groups.filterByName("elsewhere")
                                .forEachClient((group, client) -> client.baseUrl("lb://user-service")))
                .run(context ->
                        assertThat(context.getBean(RelativeApi.class).find()).isEqualTo("u-1"));
        appWithoutPackage(hiddenPackage)
                .withUserConfiguration(ReactiveNamedGroup.class)
                .withBean(
                        WebClientHttpServiceGroupConfigurer.class,
                        () -> groups -> groups.filterByName("elsewhere")
                                .forEachClient((group, client) -> client.baseUrl("lb://user-service")))
                .run(context ->
                        assertThat(context.getBean(RelativeApi.class).find()).isEqualTo("u-1"));
    }

    /** The instance acts as the proxy, so the call succeeds only with the application's own HTTP library. */
    @ParameterizedTest
    @CsvSource({"http://keycloak, 0", "http://partner.invalid:8080, 0", "http://keycloak, -100"})
    void groupWithUrlInCodeKeepsItsProxy(String url, int configurerOrder) {
        ProxySelector proxy = ProxySelector.of(new InetSocketAddress(
                "127.0.0.1", users.instance(1).instance().build().port()));
        appWithoutPackage("org.springframework.cloud")
                .withUserConfiguration(NamedGroup.class)
                .withBean(
                        ClientHttpRequestFactoryBuilder.class,
                        () -> ClientHttpRequestFactoryBuilder.jdk()
                                .withHttpClientCustomizer(client -> client.proxy(proxy)))
                .withBean(UrlConfigurer.class, () -> new UrlConfigurer(url, configurerOrder))
                .run(context ->
                        assertThat(context.getBean(RelativeApi.class).find()).isEqualTo("u-1"));
    }

    /** The rows with an external URL are the control. */
    @ParameterizedTest
    @CsvSource({
        "${instance}, /",
        "lb://user-service, /",
        "${instance}/api/v1, /api/v1/",
        "lb://user-service/api/v1, /api/v1/"
    })
    void observesGroupWithSameUriTagAsExternalUrl(String baseUrl, String expectedTag) {
        for (Class<?> group : List.of(NamedGroup.class, ReactiveNamedGroup.class)) {
            appWithoutPackage("org.springframework.cloud")
                    .withConfiguration(AutoConfigurations.of(
                            ObservationAutoConfiguration.class,
                            RestClientObservationAutoConfiguration.class,
                            WebClientObservationAutoConfiguration.class))
                    .withUserConfiguration(group)
                    .withPropertyValues("spring.http.serviceclient.elsewhere.base-url=" + baseUrl)
                    .run(context -> {
                        List<Observation.Context> observations = new CopyOnWriteArrayList<>();
                        context.getBean(ObservationRegistry.class)
                                .observationConfig()
                                .observationHandler(observations::add);

                        context.getBean(RelativeApi.class).find();

                        await().untilAsserted(() -> assertThat(observations)
                                .filteredOn(observation -> "http.client.requests".equals(observation.getName()))
                                .map(observation -> observation
                                        .getLowCardinalityKeyValue("uri")
                                        .getValue())
                                .containsExactly(expectedTag));
                    });
        }
    }

    record UrlConfigurer(String url, int order) implements RestClientHttpServiceGroupConfigurer {
        @Override
        public void configureGroups(Groups<RestClient.Builder> groups) {
            groups.forEachClient((group, client) -> client.baseUrl(url));
        }

        @Override
        public int getOrder() {
            return order;
        }
    }

    @ImportHttpServices(types = {Users.class, ExternalApi.class})
    static class DefaultGroup {}

    @ImportHttpServices(
            types = {Users.class, ExternalApi.class},
            clientType = ClientType.WEB_CLIENT)
    static class ReactiveDefaultGroup {}

    @ImportHttpServices(group = "elsewhere", types = RelativeApi.class)
    static class NamedGroup {}

    @ImportHttpServices(group = "elsewhere", types = RelativeApi.class, clientType = ClientType.WEB_CLIENT)
    static class ReactiveNamedGroup {}

    @HttpExchange("lb://user-service")
    interface Users {
        @GetExchange("/")
        String find();
    }

    @HttpExchange("${instance}")
    interface ExternalApi {
        @GetExchange("/")
        String find();
    }

    interface RelativeApi {
        @GetExchange("/")
        String find();
    }
}
