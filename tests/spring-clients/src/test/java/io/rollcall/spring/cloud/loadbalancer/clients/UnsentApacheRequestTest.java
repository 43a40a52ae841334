package io.rollcall.spring.cloud.loadbalancer.clients;

import static io.rollcall.testing.process.TestTimeouts.AWAIT_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.rollcall.DiscoveredService;
import io.rollcall.Rollcall;
import io.rollcall.http.ServiceCallException;
import io.rollcall.loadbalancer.policy.ServicePolicy;
import io.rollcall.mock.instance.RegistrationRequest;
import io.rollcall.spring.testing.Fleet;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.hc.client5.http.impl.classic.HttpClients;
import org.apache.hc.client5.http.impl.io.PoolingHttpClientConnectionManagerBuilder;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.restclient.RestClientCustomizer;
import org.springframework.cloud.client.loadbalancer.LoadBalancerInterceptor;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.io.InputStreamResource;
import org.springframework.http.HttpMethod;
import org.springframework.http.client.BufferingClientHttpRequestFactory;
import org.springframework.http.client.ClientHttpRequest;
import org.springframework.http.client.ClientHttpRequestFactory;
import org.springframework.http.client.ClientHttpRequestInterceptor;
import org.springframework.http.client.ClientHttpResponse;
import org.springframework.http.client.HttpComponentsClientHttpRequestFactory;
import org.springframework.http.client.JdkClientHttpRequestFactory;
import org.springframework.web.client.RestClient;

/** Tests when a request for which Apache HttpClient has no connection lets a POST move to another instance. */
@ExtendWith(BalancedApps.Resolver.class)
@Execution(ExecutionMode.CONCURRENT)
@EnabledOnOs(OS.LINUX)
class UnsentApacheRequestTest {
    private static final Duration ATTEMPT_TIMEOUT = Duration.ofSeconds(4);
    private static final int UPLOAD_BYTES = 2 << 20;
    private static final AtomicInteger SERVICE_COUNTER = new AtomicInteger();

    private final BalancedApps apps;
    private final String service = "users-unsent-" + SERVICE_COUNTER.incrementAndGet();

    @AutoClose("destroy")
    private final HttpComponentsClientHttpRequestFactory sharedFactory =
            new HttpComponentsClientHttpRequestFactory(HttpClients.custom()
                    .setConnectionManager(PoolingHttpClientConnectionManagerBuilder.create()
                            .setMaxConnPerRoute(1)
                            .build())
                    .build());

    @AutoClose
    private final BusyServer busyServer = new BusyServer();

    @AutoClose
    private final Fleet users;

    UnsentApacheRequestTest(BalancedApps apps) throws IOException {
        this.apps = apps;
        this.users = Fleet.start(apps.registry(), service);
        apps.rollcallRestClient().requestFactory(sharedFactory); // Another client makes the factory abortable.
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void postIsStoredOnceIfItsMirrorHasNoConnection(boolean postUsesApache) {
        addTwoHealthyInstances();
        ClientHttpRequestFactory library = postUsesApache ? sharedFactory : new JdkClientHttpRequestFactory();

        assertStoredOnce(clientWithLaterInterceptor(library, (request, body, next) -> {
            next.execute(request, body).close();
            return post("http://127.0.0.1:" + busyServer.port() + "/users");
        }));
    }

    /** The open response occupies the pool's only connection to the instance. */
    @Test
    void postIsStoredOnceIfNextRequestToItsInstanceHasNoConnection() {
        addTwoHealthyInstances();

        assertStoredOnce(clientWithLaterInterceptor(sharedFactory, (request, body, next) -> {
            try (ClientHttpResponse _ = next.execute(request, body)) {
                return post(request.getURI().toString());
            }
        }));
    }

    private void assertStoredOnce(TestedClient client) {
        Throwable thrown = catchThrowable(() -> client.post(service, "order"));

        assertThat(users.requests()).isOne();
        assertThat(ServiceCallException.find(thrown))
                .hasValueSatisfying(
                        failure -> assertThat(failure.mayHaveBeenProcessed()).isTrue());
    }

    @Test
    void postMovesAfterItsInterceptorHasFetchedToken() throws Exception {
        addBusyAndHealthyInstance();
        try (Fleet tokens = Fleet.start(apps.registry(), service + "-tokens")) {
            String tokenUrl = "http://" + tokens.add("1.0.0").instance().build().authority();

            assertBothPostsMove(clientWithLaterInterceptor(sharedFactory, (request, body, next) -> {
                post(tokenUrl).close();
                return next.execute(request, body);
            }));
        }
    }

    @Test
    void patchMovesIfItsInterceptorSendsItAsPost() throws Exception {
        addBusyAndHealthyInstance();
        TestedClient client = clientWithLaterInterceptor(
                sharedFactory, (request, _, _) -> post(request.getURI().toString()));

        for (int i = 0; i < 2; i++) {
            assertThat(client.send("PATCH", service, "/", Map.of(), null).status())
                    .isEqualTo(200);
        }
    }

    @Test
    void postMovesIfItsFactoryChangesTheHost() throws Exception {
        addBusyAndHealthyInstance();
        ClientHttpRequestFactory library = new HttpComponentsClientHttpRequestFactory() {
            @Override
            public ClientHttpRequest createRequest(URI url, HttpMethod method) throws IOException {
                return super.createRequest(URI.create(url.toString().replace("127.0.0.1", "LOCALHOST")), method);
            }
        };

        assertBothPostsMove(ClientsApplication.client(
                apps.rollcallRestClient().requestFactory(library).build()));
    }

    private void assertBothPostsMove(TestedClient client) throws Exception {
        assertThat(List.of(client.post(service, "order"), client.post(service, "order")))
                .extracting(Reply::status)
                .containsOnly(200);
        assertThat(users.requests()).isEqualTo(2);
    }

    @Test
    void bufferedStreamWaitsForItsInstance() {
        addBusyAndHealthyInstance();
        RestClient client = apps.rollcallRestClient()
                .requestFactory(new BufferingClientHttpRequestFactory(sharedFactory))
                .build();

        assertUploadWaits(client, "http://" + service + "/");
    }

    @Test
    void streamThatMvcGatewayHasBufferedWaitsForItsInstance() {
        addBusyAndHealthyInstance();
        RestClientCustomizer buffering =
                builder -> builder.requestInterceptor((request, body, next) -> next.execute(request, body));
        try (ConfigurableApplicationContext gateway = WebMvcGateway.builder(
                        apps.registry().uri())
                .initializers(context -> context.getBeanFactory().registerSingleton("buffering", buffering))
                .run(
                        "--spring.http.clients.imperative.factory=http-components",
                        "--rollcall.defaults.strategy=round-robin",
                        "--rollcall.defaults.timeout=60s")) {
            gateway.getBean(Rollcall.class).service(service).awaitInstances(2, AWAIT_TIMEOUT);
            String port = gateway.getEnvironment().getRequiredProperty("local.server.port");

            assertUploadWaits(
                    RestClient.builder().requestFactory(sharedFactory).build(),
                    "http://127.0.0.1:" + port + "/" + service + "/photos");
        }
    }

    /** A request that can be replayed leaves the busy instance after 2.5 s. */
    private void assertUploadWaits(RestClient client, String url) {
        CompletableFuture.delayedExecutor(5, TimeUnit.SECONDS).execute(busyServer::resume);

        for (int i = 0; i < 2; i++) {
            client.post()
                    .uri(url)
                    .body(new InputStreamResource(new ByteArrayInputStream(new byte[UPLOAD_BYTES])))
                    .retrieve()
                    .toBodilessEntity();
        }

        assertThat(busyServer.bodySizes()).containsExactly((long) UPLOAD_BYTES);
        assertThat(users.requests()).isOne();
    }

    /** Returns a client whose {@code interceptor} runs after the load balancer's, and therefore within each attempt. */
    private TestedClient clientWithLaterInterceptor(
            ClientHttpRequestFactory library, ClientHttpRequestInterceptor interceptor) {
        return ClientsApplication.client(RestClient.builder()
                .requestFactory(library)
                .requestInterceptor(apps.bean(LoadBalancerInterceptor.class))
                .requestInterceptor(interceptor)
                .build());
    }

    private ClientHttpResponse post(String url) throws IOException {
        return sharedFactory.createRequest(URI.create(url), HttpMethod.POST).execute();
    }

    private void addBusyAndHealthyInstance() {
        apps.registry()
                .register(RegistrationRequest.of(service, "127.0.0.1", busyServer.port())
                        .build());
        users.add("1.0.0");
        configure(ServicePolicy.builder().strategy("round-robin").timeout(AWAIT_TIMEOUT));
    }

    private void addTwoHealthyInstances() {
        users.add("1.0.0");
        users.add("1.0.0");
        configure(ServicePolicy.builder().attemptTimeout(ATTEMPT_TIMEOUT));
    }

    private void configure(ServicePolicy.Builder policy) {
        DiscoveredService discoveredService = apps.rollcall(ClientKind.FEIGN).service(service);
        discoveredService.awaitInstances(2, AWAIT_TIMEOUT);
        discoveredService.setPolicy(policy.build());
    }
}
