package io.rollcall.spring.cloud.loadbalancer.clients;

import static io.rollcall.testing.process.TestTimeouts.AWAIT_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.Rollcall;
import io.rollcall.call.Deadline;
import io.rollcall.mock.MockRegistry;
import io.rollcall.spring.http.RollcallBalanced;
import io.rollcall.spring.testing.Fleet;
import io.rollcall.testing.HttpInstance;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import okhttp3.OkHttpClient;
import okhttp3.Request;
import okhttp3.Response;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.EnumSource.Mode;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.cloud.client.loadbalancer.LoadBalanced;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.task.AsyncTaskExecutor;
import org.springframework.core.task.TaskDecorator;
import org.springframework.core.task.support.ContextPropagatingTaskDecorator;
import org.springframework.http.HttpMethod;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.RestClient;
import org.springframework.web.reactive.function.client.WebClient;
import reactor.core.publisher.Mono;

/**
 * Tests the propagation of a canary header across two hops. The application calls itself as a service and then calls
 * {@code user-service}, where a route sends the request to version 2.
 */
class PropagatedHeadersTest {
    private static final HttpClient PLAIN_CLIENT = HttpClient.newHttpClient();
    private static final String USERS = "user-service";

    private static MockRegistry registry;
    private static Fleet users;
    private static ConfigurableApplicationContext servletApp;
    private static ConfigurableApplicationContext webFluxApp;

    @BeforeAll
    static void start() {
        registry = Fleet.registry();
        users = Fleet.start(registry, USERS, "1.0.0", "2.0.0");
        servletApp = start(
                WebApplicationType.SERVLET, "relay", ClientsApplication.class, ServletRelay.class, Propagating.class);
        webFluxApp =
                start(WebApplicationType.REACTIVE, "reactive-relay", ClientsApplication.class, ReactiveRelay.class);
    }

    private static ConfigurableApplicationContext start(WebApplicationType type, String name, Class<?>... sources) {
        ConfigurableApplicationContext app = new SpringApplicationBuilder(sources)
                .web(type)
                .properties(
                        "spring.application.name=" + name,
                        "rollcall.registry=" + registry.uri(),
                        "rollcall.instance.host=127.0.0.1",
                        "rollcall.drain-delay=0s",
                        "rollcall.propagation.headers=X-Canary",
                        "rollcall.server.deadlines=true",
                        "rollcall.services.user-service.routes[0].when.x-canary=true",
                        "rollcall.services.user-service.routes[0].to.version=2.x",
                        "rollcall.services.user-service.routes[1].to.version=1.x",
                        "spring.http.clients.imperative.factory=jdk",
                        "spring.http.serviceclient.blocking.base-url=lb://user-service",
                        "spring.http.serviceclient.reactive.base-url=lb://user-service",
                        "server.address=127.0.0.1",
                        "server.port=0")
                .run();
        app.getBean(Rollcall.class).service(name).awaitInstances(1, AWAIT_TIMEOUT);
        app.getBean(Rollcall.class).service(USERS).awaitInstances(2, AWAIT_TIMEOUT);
        return app;
    }

    @AfterAll
    static void stop() {
        servletApp.close();
        webFluxApp.close();
        users.close();
        registry.close();
    }

    @ParameterizedTest
    @EnumSource(
            mode = Mode.EXCLUDE,
            names = {"GATEWAY", "GATEWAY_MVC"})
    void propagatesCanaryHeaderThroughSpringClients(ClientKind kind) throws Exception {
        assertPropagates(servletApp, "/relay/" + kind);
    }

    @ParameterizedTest
    @ValueSource(strings = {"okhttp", "okhttp-async", "rest-client", "web-client"})
    void propagatesCanaryHeaderThroughRollcallClients(String client) throws Exception {
        assertPropagates(servletApp, "/balanced/relay/" + client);
    }

    @ParameterizedTest
    @ValueSource(strings = {"web-client", "http-exchange", "balanced"})
    void propagatesCanaryHeaderThroughReactiveContexts(String client) throws Exception {
        assertPropagates(webFluxApp, "/reactive/reactive-relay/" + client);
    }

    @Test
    void propagatesCanaryHeaderThroughContextAwareExecutor() throws Exception {
        assertPropagates(servletApp, "/async/relay/any");
    }

    @Test
    void skipsUnlistedHeadersAndKeepsExplicitHeader() throws Exception {
        int initialRequests = users.instance(1).requests().size();

        assertThat(get(servletApp, "/relay/REST_CLIENT_OVER_JDK/last", Map.of("X-Secret", "1")))
                .isEqualTo("u-1");
        assertThat(get(servletApp, "/stating", Map.of("X-Canary", "true"))).isEqualTo("u-1");

        assertThat(users.instance(1).requests())
                .hasSize(initialRequests + 2)
                .allSatisfy(request -> assertThat(request.getRequestHeaders()).doesNotContainKey("X-secret"))
                .last()
                .satisfies(request ->
                        assertThat(request.getRequestHeaders().get("X-canary")).containsExactly("false"));
    }

    /**
     * Asserts that a request with the header reaches the canary, along with the header and the remaining deadline.
     * Requests without the header must reach the other instances, even on the same threads.
     */
    private static void assertPropagates(ConfigurableApplicationContext app, String path) throws Exception {
        for (int i = 0; i < 3; i++) {
            assertThat(get(app, path, Map.of("X-Canary", "true", Deadline.HEADER, "20000")))
                    .isEqualTo("u-2");
            assertThat(get(app, path, Map.of())).isEqualTo("u-1");
        }
        HttpInstance canary = users.instance(2);
        assertThat(canary.requests()).last().satisfies(request -> {
            assertThat(request.getRequestHeaders().get("X-canary")).containsExactly("true");
            assertThat(Long.parseLong(request.getRequestHeaders().getFirst(Deadline.HEADER)))
                    .isBetween(1L, 19_999L);
        });
    }

    private static String get(ConfigurableApplicationContext app, String path, Map<String, String> headers)
            throws Exception {
        String url = "http://127.0.0.1:" + app.getEnvironment().getRequiredProperty("local.server.port") + path;
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(url));
        headers.forEach(request::setHeader);
        return PLAIN_CLIENT.send(request.build(), BodyHandlers.ofString()).body();
    }

    /** Calls its own service on the first hop, and {@code user-service} on the second hop. */
    @RestController
    static class ServletRelay {
        private final ConfigurableApplicationContext app;
        private final OkHttpClient okHttp;
        private final RestClient restClient;
        private final WebClient webClient;
        private final AsyncTaskExecutor executor;

        ServletRelay(
                ConfigurableApplicationContext app,
                @RollcallBalanced OkHttpClient okHttp,
                @RollcallBalanced RestClient.Builder restClient,
                @RollcallBalanced WebClient.Builder webClient,
                AsyncTaskExecutor executor) {
            this.app = app;
            this.okHttp = okHttp;
            this.restClient = restClient.build();
            this.webClient = webClient.build();
            this.executor = executor;
        }

        @GetMapping("/relay/{kind}")
        String firstHop(@PathVariable ClientKind kind) throws Exception {
            return ClientsApplication.client(kind, app)
                    .send("GET", "relay", "/relay/" + kind + "/last", Map.of(), null)
                    .body();
        }

        @GetMapping("/relay/{kind}/last")
        String lastHop(@PathVariable ClientKind kind) throws Exception {
            return ClientsApplication.client(kind, app).get(USERS).body();
        }

        @GetMapping("/stating")
        String callWithExplicitHeader() throws Exception {
            return ClientsApplication.client(ClientKind.REST_CLIENT_OVER_JDK, app)
                    .get(USERS, "X-Canary", "false")
                    .body();
        }

        @GetMapping("/balanced/{service}/{client}")
        String callBalanced(@PathVariable String service, @PathVariable String client) throws Exception {
            String url = service.equals(USERS)
                    ? "http://" + USERS + "/"
                    : "http://" + service + "/balanced/" + USERS + "/" + client;
            return switch (client) {
                case "okhttp" -> {
                    try (Response response = okHttp.newCall(
                                    new Request.Builder().url(url).build())
                            .execute()) {
                        yield response.body().string();
                    }
                }
                case "okhttp-async" -> getAsync(url);
                case "rest-client" ->
                    Objects.requireNonNull(restClient.get().uri(url).retrieve().body(String.class));
                default ->
                    Objects.requireNonNull(webClient
                            .get()
                            .uri(url)
                            .retrieve()
                            .bodyToMono(String.class)
                            .block(AWAIT_TIMEOUT));
            };
        }

        private String getAsync(String url) {
            CompletableFuture<String> body = new CompletableFuture<>();
            okHttp.newCall(new Request.Builder().url(url).build()).enqueue(new okhttp3.Callback() {
                @Override
                public void onFailure(okhttp3.Call call, IOException e) {
                    body.completeExceptionally(e);
                }

                @Override
                public void onResponse(okhttp3.Call call, Response response) throws IOException {
                    body.complete(response.body().string());
                }
            });
            return body.join();
        }

        @GetMapping("/async/{service}/{client}")
        CompletableFuture<String> async(@PathVariable String service, @PathVariable String client) {
            return executor.submitCompletable(() -> callBalanced(service, "rest-client"));
        }
    }

    /** The configuration that propagates contexts to {@code @Async} methods. */
    @Configuration(proxyBeanMethods = false)
    static class Propagating {
        @Bean
        TaskDecorator propagating() {
            return new ContextPropagatingTaskDecorator();
        }
    }

    /** The reactive version of {@code ServletRelay}. */
    @RestController
    static class ReactiveRelay {
        private final WebClient loadBalanced;
        private final WebClient balanced;
        private final ClientsApplication.ReactiveUsers users;

        ReactiveRelay(
                @LoadBalanced WebClient.Builder loadBalanced,
                @RollcallBalanced WebClient.Builder balanced,
                ClientsApplication.ReactiveUsers users) {
            this.loadBalanced = loadBalanced.build();
            this.balanced = balanced.build();
            this.users = users;
        }

        @GetMapping("/reactive/{service}/{client}")
        Mono<String> relay(@PathVariable String service, @PathVariable String client) {
            String url = service.equals(USERS)
                    ? "http://" + USERS + "/"
                    : "http://" + service + "/reactive/" + USERS + "/" + client;
            return Mono.delay(Duration.ofMillis(1))
                    .then(
                            switch (client) {
                                case "web-client" -> get(loadBalanced, url);
                                case "balanced" -> get(balanced, url);
                                default ->
                                    users.send(HttpMethod.GET, URI.create(url), Map.of(), null)
                                            .mapNotNull(org.springframework.http.HttpEntity::getBody);
                            });
        }

        private static Mono<String> get(WebClient client, String url) {
            return client.get().uri(url).retrieve().bodyToMono(String.class);
        }
    }
}
