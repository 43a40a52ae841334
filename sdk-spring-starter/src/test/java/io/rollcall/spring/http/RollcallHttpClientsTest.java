package io.rollcall.spring.http;

import static io.rollcall.testing.process.TestTimeouts.AWAIT_TIMEOUT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.rollcall.Rollcall;
import io.rollcall.mock.MockRegistry;
import io.rollcall.mock.instance.RegistrationRequest;
import io.rollcall.spring.autoconfigure.RollcallAutoConfiguration;
import io.rollcall.spring.testing.Fleet;
import io.rollcall.testing.Certificate;
import io.rollcall.testing.HttpInstance;
import io.rollcall.testing.LongTimeouts;
import java.io.IOException;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.stream.Stream;
import okhttp3.OkHttpClient;
import okhttp3.Request;
import okhttp3.Response;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.ssl.SslAutoConfiguration;
import org.springframework.boot.diagnostics.FailureAnalysis;
import org.springframework.boot.http.client.autoconfigure.HttpClientAutoConfiguration;
import org.springframework.boot.http.client.autoconfigure.reactive.ReactiveHttpClientAutoConfiguration;
import org.springframework.boot.http.client.autoconfigure.service.HttpServiceClientPropertiesAutoConfiguration;
import org.springframework.boot.restclient.RestClientCustomizer;
import org.springframework.boot.restclient.autoconfigure.RestClientAutoConfiguration;
import org.springframework.boot.restclient.autoconfigure.service.HttpServiceClientAutoConfiguration;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.webclient.autoconfigure.WebClientAutoConfiguration;
import org.springframework.boot.webclient.autoconfigure.service.ReactiveHttpServiceClientAutoConfiguration;
import org.springframework.context.annotation.Lazy;
import org.springframework.http.HttpMethod;
import org.springframework.http.client.ReactorResourceFactory;
import org.springframework.web.client.ResourceAccessException;
import org.springframework.web.client.RestClient;
import org.springframework.web.client.support.RestClientHttpServiceGroupConfigurer;
import org.springframework.web.reactive.function.client.WebClient;
import org.springframework.web.service.annotation.GetExchange;
import org.springframework.web.service.registry.HttpServiceGroup.ClientType;
import org.springframework.web.service.registry.ImportHttpServices;

/** Clients that are balanced without Spring Cloud. */
class RollcallHttpClientsTest {

    private final MockRegistry registry = Fleet.registry();
    private final Fleet users = Fleet.start(registry, "user-service", "1.0.0");
    private final ApplicationContextRunner app = new ApplicationContextRunner()
            .withClassLoader(new FilteredClassLoader("org.springframework.cloud"))
            .withConfiguration(AutoConfigurations.of(
                    RollcallAutoConfiguration.class,
                    RollcallHttpClientsAutoConfiguration.OwnClients.class,
                    RollcallHttpClientsAutoConfiguration.BalancedRestClient.class,
                    RollcallHttpClientsAutoConfiguration.BalancedWebClient.class,
                    RestClientAutoConfiguration.class,
                    WebClientAutoConfiguration.class))
            .withBean(Clients.class)
            .withPropertyValues(LongTimeouts.properties(registry.uri()));

    /** Receives the clients by injection, as an application bean would. */
    static class Clients {
        private final RestClient.Builder balancedRest;
        private final RestClient.Builder plainRest;
        private final WebClient.Builder balancedWeb;
        private final WebClient.Builder plainWeb;
        private final OkHttpClient okHttp;
        private final HttpClient jdkClient;
        private final ObjectProvider<OkHttpClient> unqualified;

        Clients(
                @RollcallBalanced RestClient.Builder balancedRest,
                RestClient.Builder plainRest,
                @RollcallBalanced WebClient.Builder balancedWeb,
                WebClient.Builder plainWeb,
                @RollcallBalanced OkHttpClient okHttp,
                @RollcallBalanced HttpClient jdkClient,
                ObjectProvider<OkHttpClient> unqualified) {
            this.balancedRest = balancedRest;
            this.plainRest = plainRest;
            this.balancedWeb = balancedWeb;
            this.plainWeb = plainWeb;
            this.okHttp = okHttp;
            this.jdkClient = jdkClient;
            this.unqualified = unqualified;
        }
    }

    @AfterEach
    void stop() {
        users.close();
        registry.close();
    }

    @Test
    void reportsRequiredStarterForMissingBuilder() {
        new ApplicationContextRunner()
                .withClassLoader(new FilteredClassLoader("org.springframework.boot.restclient"))
                .withConfiguration(AutoConfigurations.of(
                        RollcallAutoConfiguration.class,
                        RollcallHttpClientsAutoConfiguration.OwnClients.class,
                        RollcallHttpClientsAutoConfiguration.BalancedRestClient.class,
                        RollcallHttpClientsAutoConfiguration.BalancedWebClient.class))
                .withBean(Clients.class)
                .withPropertyValues(LongTimeouts.properties(registry.uri()))
                .run(context -> {
                    FailureAnalysis analysis = requireNonNull(
                            new MissingBuilderFailureAnalyzer().analyze(requireNonNull(context.getStartupFailure())));

                    assertThat(analysis.getDescription()).contains("RestClient$Builder");
                    assertThat(analysis.getAction())
                            .contains("spring-boot-starter-restclient", "without auto-configuration");
                });
    }

    @Test
    void suggestsNoStarterForBeansThatRollcallProvides() {
        app.withPropertyValues("rollcall.enabled=false")
                .run(context -> assertThat(new MissingBuilderFailureAnalyzer()
                                .analyze(requireNonNull(context.getStartupFailure())))
                        .isNull());
    }

    @Test
    void eachClientCallsServiceByName() {
        app.run(context -> {
            Clients clients = context.getBean(Clients.class);

            assertThat(get(clients.balancedRest)).isEqualTo("u-1");
            assertThat(get(clients.balancedWeb)).isEqualTo("u-1");
            assertThat(get(clients.okHttp)).isEqualTo("u-1");
            assertThat(clients.jdkClient
                            .send(
                                    HttpRequest.newBuilder(URI.create("http://user-service/"))
                                            .build(),
                                    BodyHandlers.ofString())
                            .body())
                    .isEqualTo("u-1");
        });
    }

    /** Spring also reads qualifiers from setters and from meta-annotations. */
    @Test
    void injectsBalancedClientWithEachInjectionStyle() {
        app.withBean(Injected.class).run(context -> {
            Injected bean = context.getBean(Injected.class);

            assertThat(Stream.of(
                                    bean.field,
                                    bean.composed,
                                    bean.optional.orElseThrow(),
                                    bean.provider.getObject(),
                                    bean.lazy,
                                    bean.list.get(0),
                                    bean.setter)
                            .map(RollcallHttpClientsTest::get))
                    .containsOnly("u-1");
        });
    }

    static class Injected {
        @Autowired
        @RollcallBalanced
        RestClient.Builder field;

        @Autowired
        @Composed
        RestClient.Builder composed;

        @Autowired
        @RollcallBalanced
        Optional<RestClient.Builder> optional = Optional.empty();

        @Autowired
        @RollcallBalanced
        ObjectProvider<RestClient.Builder> provider;

        @Autowired
        @Lazy
        @RollcallBalanced
        RestClient.Builder lazy;

        @Autowired
        @RollcallBalanced
        List<RestClient.Builder> list = List.of();

        RestClient.Builder setter = RestClient.builder();

        @Autowired
        @RollcallBalanced
        void set(RestClient.Builder setter) {
            this.setter = setter;
        }
    }

    @Retention(RetentionPolicy.RUNTIME)
    @RollcallBalanced
    @interface Composed {}

    /** Only one of the groups has a configured URL. */
    @Test
    void interfacesCallTheServiceThatTheirGroupNames() {
        String instance = "http://" + users.instance(1).instance().build().authority();
        app.withConfiguration(AutoConfigurations.of(
                        HttpServiceClientPropertiesAutoConfiguration.class, HttpServiceClientAutoConfiguration.class))
                .withUserConfiguration(Groups.class)
                .withPropertyValues("spring.http.serviceclient.elsewhere.base-url=" + instance)
                .run(context -> {
                    assertThat(context.getBean(Users.class).find()).isEqualTo("u-1");
                    assertThat(context.getBean(ExternalApi.class).find()).isEqualTo("u-1");
                });
    }

    @ImportHttpServices(group = "user-service", types = Users.class)
    @ImportHttpServices(group = "elsewhere", types = ExternalApi.class)
    static class Groups {}

    @Test
    void webClientInterfacesCallServiceOfTheirGroup() {
        app.withConfiguration(AutoConfigurations.of(
                        HttpServiceClientPropertiesAutoConfiguration.class,
                        ReactiveHttpServiceClientAutoConfiguration.class))
                .withUserConfiguration(ReactiveGroup.class)
                .run(context -> assertThat(context.getBean(Users.class).find()).isEqualTo("u-1"));
    }

    @ImportHttpServices(group = "user-service", types = Users.class, clientType = ClientType.WEB_CLIENT)
    static class ReactiveGroup {}

    @Test
    void customGroupConfigurerTakesPrecedence() {
        String instance = "http://" + users.instance(1).instance().build().authority();
        app.withConfiguration(AutoConfigurations.of(
                        HttpServiceClientPropertiesAutoConfiguration.class, HttpServiceClientAutoConfiguration.class))
                .withUserConfiguration(Groups.class)
                .withBean(
                        RestClientHttpServiceGroupConfigurer.class,
                        () -> groups -> groups.filterByName("elsewhere")
                                .forEachClient((group, client) -> client.baseUrl(instance)))
                .run(context ->
                        assertThat(context.getBean(ExternalApi.class).find()).isEqualTo("u-1"));
    }

    interface Users {
        @GetExchange("/")
        String find();
    }

    interface ExternalApi {
        @GetExchange("/")
        String find();
    }

    @ParameterizedTest
    @ValueSource(strings = {"PUT", "POST"})
    void retriesRefusedConnectionOnAnotherInstance(String method) {
        users.add(
                "1.0.0",
                exchange -> HttpInstance.sendResponse(
                        exchange, 200, new String(exchange.getRequestBody().readAllBytes(), UTF_8) + "u-2"));
        app.run(context -> {
            context.getBean(Rollcall.class).service("user-service").awaitInstances(2, AWAIT_TIMEOUT);
            users.kill(1);
            RestClient client = context.getBean(Clients.class).balancedRest.build();
            for (int i = 0; i < 6; i++) {
                String body = client.method(HttpMethod.valueOf(method))
                        .uri("http://user-service/")
                        .body("the body of ")
                        .retrieve()
                        .body(String.class);

                assertThat(body).isEqualTo("the body of u-2");
            }
        });
    }

    @Test
    void doesNotBalanceUnqualifiedClients() {
        app.run(context -> {
            Clients clients = context.getBean(Clients.class);

            assertThat(clients.unqualified.getIfAvailable()).isNull();
            assertThat(context.getBean(RestClient.Builder.class)).isNotNull();
            String instance = "http://" + users.instance(1).instance().build().authority();
            assertThat(clients.plainRest.build().get().uri(instance).retrieve().body(String.class))
                    .isEqualTo("u-1");
            assertThat(clients.plainWeb
                            .build()
                            .get()
                            .uri(instance)
                            .retrieve()
                            .bodyToMono(String.class)
                            .block(AWAIT_TIMEOUT))
                    .isEqualTo("u-1");
            assertThatThrownBy(() -> get(clients.plainRest)).isInstanceOf(ResourceAccessException.class);
        });
    }

    /** Eureka's client searches for a builder by type, and registers nothing if it finds two. */
    @Test
    void lookupByTypeFindsOnlyApplicationClients() {
        app.run(context -> {
            context.getBean(Clients.class);

            assertThat(context.getBeanNamesForType(RestClient.Builder.class)).hasSize(1);
            assertThat(context.getBeanNamesForType(WebClient.Builder.class)).hasSize(1);
            assertThat(context.getBeanNamesForType(OkHttpClient.class)).isEmpty();
            assertThat(context.getBeanNamesForType(HttpClient.class)).isEmpty();
        });
    }

    @Test
    void buildersHaveTheApplicationsCustomizers() {
        app.withBean(RestClientCustomizer.class, () -> builder -> builder.defaultHeader("X-Customized", "true"))
                .run(context -> {
                    get(context.getBean(Clients.class).balancedRest);

                    assertThat(users.instance(1).requests())
                            .last()
                            .satisfies(request ->
                                    assertThat(request.getRequestHeaders()).containsKey("X-customized"));
                });
    }

    /** If the timeouts were ignored, a call would time out after the built-in client's 10 seconds. */
    @ParameterizedTest
    @ValueSource(strings = {"rollcallRestClientBuilder", "rollcallWebClientBuilder"})
    @Tag("extended")
    void buildersHaveTheApplicationsTimeouts(String builder) throws IOException {
        try (ServerSocket unresponsiveServer = new ServerSocket(0, 100, InetAddress.getLoopbackAddress())) {
            registry.register(RegistrationRequest.of("report-service", "127.0.0.1", unresponsiveServer.getLocalPort())
                    .build());
            // By default, closing the context would stop the global event loops, which concurrent tests use.
            ReactorResourceFactory resources = new ReactorResourceFactory();
            resources.setUseGlobalResources(false);
            app.withConfiguration(AutoConfigurations.of(
                            HttpClientAutoConfiguration.class, ReactiveHttpClientAutoConfiguration.class))
                    .withBean(ReactorResourceFactory.class, () -> resources)
                    .withPropertyValues("spring.http.clients.read-timeout=100ms")
                    .run(context -> {
                        Object client = context.getBean(builder);
                        // Retry, because a single call may be slow on a busy machine.
                        await().untilAsserted(() -> assertThat(
                                        CompletableFuture.supplyAsync(() -> get(client, "http://report-service/")))
                                .failsWithin(Duration.ofSeconds(8))
                                .withThrowableOfType(ExecutionException.class));
                    });
        }
    }

    @Test
    void buildersUseApplicationSslBundle() {
        Certificate certificate = Certificate.shared("127.0.0.1");
        try (HttpInstance tlsInstance = HttpInstance.secure("vault", "v-1", certificate)) {
            String url = "https://" + tlsInstance.instance().build().authority() + "/";
            app.withConfiguration(AutoConfigurations.of(HttpClientAutoConfiguration.class, SslAutoConfiguration.class))
                    .withPropertyValues(
                            "spring.http.clients.ssl.bundle=own",
                            "spring.ssl.bundle.pem.own.truststore.certificate="
                                    + certificate.heldCertificate().certificatePem())
                    .run(context -> assertThat(get(context.getBean("rollcallRestClientBuilder"), url))
                            .isEqualTo("v-1"));
        }
    }

    @Test
    void injectsNewBuilderEachTime() {
        app.run(context -> assertThat(context.getBean("rollcallRestClientBuilder"))
                .isNotSameAs(context.getBean("rollcallRestClientBuilder")));
    }

    @Test
    void springsClientsAreOptional() {
        new ApplicationContextRunner()
                .withClassLoader(new FilteredClassLoader(
                        "org.springframework.cloud",
                        "org.springframework.web",
                        "org.springframework.http",
                        "org.springframework.boot.restclient",
                        "org.springframework.boot.webclient",
                        "reactor"))
                .withConfiguration(AutoConfigurations.of(
                        RollcallAutoConfiguration.class,
                        RollcallHttpClientsAutoConfiguration.OwnClients.class,
                        RollcallHttpClientsAutoConfiguration.BalancedRestClient.class,
                        RollcallHttpClientsAutoConfiguration.BalancedWebClient.class))
                .withPropertyValues(LongTimeouts.properties(registry.uri()))
                .run(context -> assertThat(context)
                        .hasNotFailed()
                        .hasSingleBean(Rollcall.class)
                        .doesNotHaveBean("rollcallRestClientBuilder"));
    }

    private static @Nullable String get(Object builder) {
        return get(builder, "http://user-service/");
    }

    private static @Nullable String get(Object builder, String url) {
        return builder instanceof WebClient.Builder web
                ? web.build().get().uri(url).retrieve().bodyToMono(String.class).block(AWAIT_TIMEOUT)
                : ((RestClient.Builder) builder)
                        .build()
                        .get()
                        .uri(url)
                        .retrieve()
                        .body(String.class);
    }

    private static String get(OkHttpClient client) throws IOException {
        Request request = new Request.Builder().url("http://user-service/").build();
        try (Response response = client.newCall(request).execute()) {
            return response.body().string();
        }
    }
}
