package io.rollcall.spring.http;

import static io.rollcall.testing.process.TestTimeouts.AWAIT_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import io.rollcall.Rollcall;
import io.rollcall.http.RollcallHeaders;
import io.rollcall.mock.MockRegistry;
import io.rollcall.spring.autoconfigure.RollcallAutoConfiguration;
import io.rollcall.spring.testing.Fleet;
import io.rollcall.testing.HttpInstance;
import io.rollcall.testing.LongTimeouts;
import java.net.URI;
import java.net.http.HttpClient;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.http.client.ClientHttpRequestFactoryBuilder;
import org.springframework.boot.http.client.autoconfigure.service.HttpServiceClientPropertiesAutoConfiguration;
import org.springframework.boot.restclient.RestClientCustomizer;
import org.springframework.boot.restclient.autoconfigure.RestClientAutoConfiguration;
import org.springframework.boot.restclient.autoconfigure.service.HttpServiceClientAutoConfiguration;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.webclient.autoconfigure.WebClientAutoConfiguration;
import org.springframework.boot.webclient.autoconfigure.service.ReactiveHttpServiceClientAutoConfiguration;
import org.springframework.http.HttpHeaders;
import org.springframework.http.client.ClientHttpRequestFactory;
import org.springframework.http.client.JdkClientHttpRequestFactory;
import org.springframework.http.client.SimpleClientHttpRequestFactory;
import org.springframework.http.client.reactive.JdkClientHttpConnector;
import org.springframework.web.client.RestClient;
import org.springframework.web.client.support.RestClientHttpServiceGroupConfigurer;
import org.springframework.web.reactive.function.client.WebClient;
import org.springframework.web.reactive.function.client.support.WebClientHttpServiceGroupConfigurer;
import org.springframework.web.service.annotation.GetExchange;
import org.springframework.web.service.registry.HttpServiceGroup.ClientType;
import org.springframework.web.service.registry.ImportHttpServices;
import reactor.core.publisher.Mono;

/** Tests balanced builders with a custom HTTP library, which applications set to configure timeouts or pools. */
class GivenLibraryTest {
    /** Enough calls to reach each of two instances. */
    private static final int CALLS = 8;

    private final MockRegistry registry = Fleet.registry();
    private final Fleet users = Fleet.start(registry, "user-service", "1.0.0", "1.0.0");
    private final ApplicationContextRunner app = new ApplicationContextRunner()
            .withClassLoader(new FilteredClassLoader("org.springframework.cloud"))
            .withConfiguration(AutoConfigurations.of(
                    RollcallAutoConfiguration.class,
                    RollcallHttpClientsAutoConfiguration.OwnClients.class,
                    RollcallHttpClientsAutoConfiguration.BalancedRestClient.class,
                    RollcallHttpClientsAutoConfiguration.BalancedWebClient.class,
                    RestClientAutoConfiguration.class,
                    WebClientAutoConfiguration.class,
                    HttpServiceClientPropertiesAutoConfiguration.class,
                    HttpServiceClientAutoConfiguration.class,
                    ReactiveHttpServiceClientAutoConfiguration.class))
            .withPropertyValues(LongTimeouts.properties(registry.uri()));

    @BeforeEach
    void killFirstInstance() {
        users.kill(1);
    }

    @AfterEach
    void stop() {
        users.close();
        registry.close();
    }

    static Stream<Arguments> requestFactorySetups() {
        ClientHttpRequestFactory jdk = new JdkClientHttpRequestFactory();
        ClientHttpRequestFactory simple = new SimpleClientHttpRequestFactory();
        return Stream.of(
                setup("requestFactory", builder -> builder.requestFactory(jdk)),
                setup("a second one", builder -> builder.requestFactory(jdk).requestFactory(simple)),
                setup("apply, as RestClientSsl", builder -> builder.apply(delegate -> delegate.requestFactory(simple))),
                setup("clone", builder -> builder.clone().requestFactory(simple)),
                setup("mutate", builder -> builder.build().mutate().requestFactory(jdk)));
    }

    private static Arguments setup(String name, UnaryOperator<RestClient.Builder> setup) {
        return Arguments.of(name, setup);
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("requestFactorySetups")
    void balancesRestClientWithCustomLibrary(String name, UnaryOperator<RestClient.Builder> setup) {
        app.run(context -> {
            RestClient client = setup.apply(context.getBean("rollcallRestClientBuilder", RestClient.Builder.class))
                    .build();

            assertBalanced(
                    () -> client.get().uri("http://user-service/").retrieve().body(String.class));
        });
    }

    @Test
    void balancesClientWithLibraryFromCustomizer() {
        app.withBean(
                        RestClientCustomizer.class,
                        () -> builder -> builder.requestFactory(new SimpleClientHttpRequestFactory()))
                .run(context -> {
                    RestClient client = context.getBean("rollcallRestClientBuilder", RestClient.Builder.class)
                            .build();

                    assertBalanced(() ->
                            client.get().uri("http://user-service/").retrieve().body(String.class));
                });
    }

    @Test
    void balancesWebClientWithCustomLibrary() {
        app.run(context -> {
            WebClient.Builder builder = context.getBean("rollcallWebClientBuilder", WebClient.Builder.class);
            JdkClientHttpConnector connector = new JdkClientHttpConnector(HttpClient.newHttpClient());
            for (WebClient client : new WebClient[] {
                builder.build().mutate().clientConnector(connector).build(),
                builder.clientConnector(connector).build()
            }) {
                assertBalanced(() -> client.get()
                        .uri("http://user-service/")
                        .retrieve()
                        .bodyToMono(String.class)
                        .block(AWAIT_TIMEOUT));
            }
        });
    }

    interface Users {
        @GetExchange("/")
        String find();
    }

    interface ReactiveUsers {
        @GetExchange("/")
        String find();
    }

    @ImportHttpServices(group = "user-service", types = Users.class)
    @ImportHttpServices(group = "users", types = ReactiveUsers.class, clientType = ClientType.WEB_CLIENT)
    static class Groups {}

    @Test
    void balancesHttpInterfacesWithCustomLibrary() {
        app.withUserConfiguration(Groups.class)
                .withPropertyValues("spring.http.serviceclient.users.base-url=lb://user-service")
                .withBean(
                        RestClientHttpServiceGroupConfigurer.class,
                        () -> groups -> groups.forEachClient(
                                (group, client) -> client.requestFactory(new SimpleClientHttpRequestFactory())))
                .withBean(
                        WebClientHttpServiceGroupConfigurer.class,
                        () -> groups -> groups.forEachClient((group, client) ->
                                client.clientConnector(new JdkClientHttpConnector(HttpClient.newHttpClient()))))
                .run(context -> {
                    assertBalanced(context.getBean(Users.class)::find);
                    assertBalanced(context.getBean(ReactiveUsers.class)::find);
                });
    }

    @Test
    void onlyGroupsWithExternalUrlUseBootLibrary() {
        AtomicInteger requests = new AtomicInteger();
        ClientHttpRequestFactoryBuilder<?> library = settings -> (url, method) -> {
            requests.incrementAndGet();
            return new SimpleClientHttpRequestFactory().createRequest(url, method);
        };
        String instance = "http://" + users.instance(2).instance().build().authority();
        app.withUserConfiguration(Group.class, ExternalGroup.class)
                .withBean(ClientHttpRequestFactoryBuilder.class, () -> library)
                .withPropertyValues("spring.http.serviceclient.elsewhere.base-url=" + instance)
                .run(context -> {
                    assertBalanced(context.getBean(Users.class)::find);
                    assertThat(requests).hasValue(0);

                    assertBalanced(context.getBean(ExternalApi.class)::find);
                    assertThat(requests).hasPositiveValue();
                });
    }

    interface ExternalApi {
        @GetExchange("/")
        String find();
    }

    @ImportHttpServices(group = "user-service", types = Users.class)
    static class Group {}

    @ImportHttpServices(group = "elsewhere", types = ExternalApi.class)
    static class ExternalGroup {}

    /** {@link URI} and HTTP libraries accept more characters than Spring's URI builder. */
    @Test
    void passesUrlToInstanceUnchanged() {
        app.run(context -> {
            URI url = URI.create("http://user-service/a%20b/?ids[]=1&ids[]=2&more");
            context.getBean("rollcallRestClientBuilder", RestClient.Builder.class)
                    .requestFactory(new SimpleClientHttpRequestFactory())
                    .build()
                    .get()
                    .uri(url)
                    .retrieve()
                    .toBodilessEntity();

            assertThat(users.instance(2).requests())
                    .extracting(HttpExchange::getRequestURI)
                    .containsExactly(URI.create("/a%20b/?ids[]=1&ids[]=2&more"));
        });
    }

    @Test
    void clientWorksAsMapKey() {
        app.run(context -> {
            RestClient client = context.getBean("rollcallRestClientBuilder", RestClient.Builder.class)
                    .build();

            assertThat(Map.of(client, "users").get(client)).isEqualTo("users");
        });
    }

    @Test
    void attemptCustomizerSignsEachAttemptOfEveryClient() {
        AttemptCustomizer signer = (instance, method, url, headers) ->
                headers.add("Signature", instance.id() + " " + method + " " + url.getPath());
        app.withBean(AttemptCustomizer.class, () -> signer).run(context -> {
            RestClient.Builder rest = context.getBean("rollcallRestClientBuilder", RestClient.Builder.class);
            RestClient builtInClient = rest.build();
            RestClient customClient =
                    rest.requestFactory(new SimpleClientHttpRequestFactory()).build();
            WebClient web = context.getBean("rollcallWebClientBuilder", WebClient.Builder.class)
                    .build();

            assertBalanced(() ->
                    builtInClient.get().uri("http://user-service/a").retrieve().body(String.class));
            assertBalanced(() ->
                    customClient.get().uri("http://user-service/a").retrieve().body(String.class));
            assertBalanced(() -> web.get()
                    .uri("http://user-service/a")
                    .retrieve()
                    .bodyToMono(String.class)
                    .block(AWAIT_TIMEOUT));

            assertThat(users.instance(2).requests())
                    .hasSize(3 * CALLS)
                    .allSatisfy(
                            request -> assertThat(request.getRequestHeaders().get("Signature"))
                                    .containsExactly("u-2 GET /a"));
        });
    }

    @Test
    void webClientRetryCarriesOnlyHeadersOfItsOwnInstance() {
        HttpInstance partner = users.add("1.0.0", exchange -> HttpInstance.sendResponse(exchange, 503, "busy"));
        AttemptCustomizer authorizer = (instance, method, url, headers) -> {
            if (instance.id().equals("u-3")) {
                headers.setBearerAuth("partner");
            }
        };
        app.withPropertyValues("rollcall.defaults.strategy=round-robin")
                .withBean(AttemptCustomizer.class, () -> authorizer)
                .run(context -> {
                    WebClient web = context.getBean("rollcallWebClientBuilder", WebClient.Builder.class)
                            .build();

                    assertBalanced(() -> web.put()
                            .uri("http://user-service/")
                            .bodyValue("text")
                            .retrieve()
                            .bodyToMono(String.class)
                            .block(AWAIT_TIMEOUT));

                    assertThat(partner.requests()).isNotEmpty();
                    assertThat(users.instance(2).requests())
                            .extracting(HttpExchange::getRequestHeaders)
                            .allSatisfy(headers -> assertThat(headers)
                                    .containsKey("Content-type")
                                    .doesNotContainKey("Authorization"));
                });
    }

    @Test
    void clientsRemoveRejectionMarker() {
        users.kill(2);
        users.add("1.0.0", exchange -> {
            exchange.getResponseHeaders().set(RollcallHeaders.REFUSED, "true");
            HttpInstance.sendResponse(exchange, 429, "busy");
        });
        app.withPropertyValues("rollcall.defaults.retry.on-status=503").run(context -> {
            RestClient rest = context.getBean("rollcallRestClientBuilder", RestClient.Builder.class)
                    .requestFactory(new SimpleClientHttpRequestFactory())
                    .build();
            WebClient web = context.getBean("rollcallWebClientBuilder", WebClient.Builder.class)
                    .build();

            assertThat(List.of(
                            rest.get()
                                    .uri("http://user-service/")
                                    .<HttpHeaders>exchange((request, response) -> response.getHeaders()),
                            web.get()
                                    .uri("http://user-service/")
                                    .exchangeToMono(response ->
                                            Mono.just(response.headers().asHttpHeaders()))
                                    .block(AWAIT_TIMEOUT)))
                    .allSatisfy(headers -> assertThat(headers.getFirst(RollcallHeaders.REFUSED))
                            .isNull());
        });
    }

    /** Asserts that all calls reach the second instance, because the first instance is dead. */
    private static void assertBalanced(Call call) {
        for (int i = 0; i < CALLS; i++) {
            assertThat(call.send()).isEqualTo("u-2");
        }
    }

    private interface Call {
        @Nullable
        String send();
    }

    @Test
    void otherHostsAreCalledDirectly() {
        app.run(context -> {
            RestClient client = context.getBean("rollcallRestClientBuilder", RestClient.Builder.class)
                    .requestFactory(new SimpleClientHttpRequestFactory())
                    .build();
            String instance = "http://" + users.instance(2).instance().build().authority();

            assertThat(client.get().uri(instance).retrieve().body(String.class)).isEqualTo("u-2");
            assertThat(context.getBean(Rollcall.class).watchedServices()).isEmpty();
        });
    }
}
