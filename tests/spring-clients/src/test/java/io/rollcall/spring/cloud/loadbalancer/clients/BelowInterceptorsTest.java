package io.rollcall.spring.cloud.loadbalancer.clients;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpHandler;
import io.rollcall.spring.testing.Fleet;
import io.rollcall.testing.HttpInstance;
import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.core.io.InputStreamResource;
import org.springframework.http.client.BufferingClientHttpRequestFactory;
import org.springframework.http.client.ClientHttpRequestFactory;
import org.springframework.http.client.ClientHttpRequestInterceptor;
import org.springframework.http.client.ClientHttpResponse;
import org.springframework.http.client.SimpleClientHttpRequestFactory;
import org.springframework.web.client.RestClient;
import org.springframework.web.client.RestTemplate;
import org.springframework.web.reactive.function.client.ExchangeFilterFunction;
import org.springframework.web.reactive.function.client.WebClient;
import reactor.core.publisher.Mono;

/** The application's interceptors and filters run once per call, and see the final response. */
@ExtendWith(BalancedApps.Started.class)
class BelowInterceptorsTest {
    private static final Duration SOON = Duration.ofSeconds(60);
    private static final AtomicInteger SERVICES = new AtomicInteger();

    private final BalancedApps apps;
    private final String service = "users-below-" + SERVICES.incrementAndGet();
    private final Fleet users;
    private final List<String> received = new CopyOnWriteArrayList<>();
    private final List<Integer> seen = new CopyOnWriteArrayList<>();

    /** The ways in which an application adds interceptors to a balanced client. */
    enum Way {
        LOAD_BALANCED,
        LOAD_BALANCED_AND_MUTATED,
        ROLLCALL_BALANCED,
        ROLLCALL_BALANCED_OVER_LIBRARY,
        REST_TEMPLATE_AFTER_STARTUP
    }

    /** Starts instances that reject the first request with 503, and requests with an old token with 401. */
    BelowInterceptorsTest(BalancedApps apps) {
        this.apps = apps;
        this.users = Fleet.start(apps.registry(), service);
        HttpHandler handler = exchange -> {
            String token = String.valueOf(exchange.getRequestHeaders().get("Authorization"));
            received.add(token + " " + new String(exchange.getRequestBody().readAllBytes(), UTF_8));
            int status = received.size() == 1 ? 503 : token.contains("old") ? 401 : 200;
            HttpInstance.answer(exchange, status, exchange.getRequestURI().toString());
        };
        users.add("1.0.0", handler);
        users.add("1.0.0", handler);
    }

    @AfterEach
    void stop() {
        users.close();
    }

    @ParameterizedTest
    @EnumSource
    void retryCarriesHeadersOfInterceptorThatRunsOnce(Way way) throws Exception {
        TestedClient client = client(way, (request, body, next) -> {
            request.getHeaders().add("Authorization", "new");
            ClientHttpResponse response = next.execute(request, body);
            seen.add(response.getStatusCode().value());
            return response;
        });

        assertThat(client.get(service).status()).isEqualTo(200);
        assertThat(received).containsExactly("[new] ", "[new] ");
        assertThat(seen).containsExactly(200);
    }

    @ParameterizedTest
    @EnumSource
    void interceptorMayExecuteAgainWithRenewedToken(Way way) throws Exception {
        TestedClient client = client(way, (request, body, next) -> {
            request.getHeaders().set("Authorization", "old");
            next.execute(request, body).close();
            request.getHeaders().set("Authorization", "new");
            return next.execute(request, body);
        });

        assertThat(client.get(service).status()).isEqualTo(200);
        assertThat(received).containsExactly("[old] ", "[old] ", "[new] ");
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "ROLLCALL_BALANCED")
    void interceptorMayReadBufferedResponse(Way way) throws Exception {
        List<String> logged = new CopyOnWriteArrayList<>();
        ClientHttpRequestFactory buffering =
                new BufferingClientHttpRequestFactory(new SimpleClientHttpRequestFactory());
        TestedClient client = client(way, buffering, (request, body, next) -> {
            ClientHttpResponse response = next.execute(request, body);
            logged.add(new String(response.getBody().readAllBytes(), UTF_8));
            return response;
        });

        assertThat(client.send("GET", service, "/7", Map.of(), null).body()).isEqualTo("/7");
        assertThat(logged).containsExactly("/7");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void errorFilterOfWebClientSeesOnlyFinalResponse(boolean loadBalanced) throws Exception {
        follow(ClientKind.FEIGN);
        WebClient client = (loadBalanced ? apps.webClient().clone() : apps.ownWebClient())
                .filter(ExchangeFilterFunction.ofResponseProcessor(response -> {
                    seen.add(response.statusCode().value());
                    return response.statusCode().isError()
                            ? Mono.error(new IllegalStateException("failed"))
                            : Mono.just(response);
                }))
                .build();

        assertThat(ClientsApplication.client(client).get(service).status()).isEqualTo(200);
        assertThat(seen).containsExactly(200);
    }

    @ParameterizedTest
    @EnumSource(
            mode = EnumSource.Mode.MATCH_NONE,
            names = {"GATEWAY.*", ".*HTTP_EXCHANGE", "FEIGN"})
    void pathAndQueryArriveAsWritten(ClientKind kind) throws Exception {
        follow(kind);
        String target = "/a//b?sig=YWI%2Bcd==&sort=a&dir=up&sort=b";

        assertThat(apps.client(kind)
                        .send("GET", service, target, Map.of(), null)
                        .body())
                .isEqualTo(target);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void smallStreamIsReplayed(boolean ownClient) {
        put(ownClient, new ByteArrayInputStream("note".getBytes(UTF_8)));

        assertThat(received).containsExactly("null note", "null note");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void largeUploadIsStreamed(boolean ownClient) {
        InputStream endsOnlyOnceItArrives =
                new SequenceInputStream(new ByteArrayInputStream(new byte[1_100_000]), new InputStream() {
                    @Override
                    public int read() {
                        await().atMost(SOON).until(() -> users.requests() == 1);
                        return -1;
                    }
                });

        assertThat(put(ownClient, endsOnlyOnceItArrives)).isEqualTo(503);
        assertThat(received).hasSize(1);
    }

    private int put(boolean ownClient, InputStream body) {
        follow(ClientKind.FEIGN);
        RestClient.Builder builder = apps.ownRestClient();
        RestClient client =
                (ownClient ? builder : builder.requestFactory(new SimpleClientHttpRequestFactory())).build();
        return Objects.requireNonNull(client.put()
                .uri("http://" + service + "/")
                .body(new InputStreamResource(body))
                .exchange((request, response) -> response.getStatusCode().value()));
    }

    private TestedClient client(Way way, ClientHttpRequestInterceptor interceptor) {
        return client(way, new SimpleClientHttpRequestFactory(), interceptor);
    }

    private TestedClient client(Way way, ClientHttpRequestFactory library, ClientHttpRequestInterceptor interceptor) {
        follow(ClientKind.FEIGN);
        if (way == Way.REST_TEMPLATE_AFTER_STARTUP) {
            RestTemplate template = apps.restTemplate(library);
            template.getInterceptors().add(interceptor);
            return ClientsApplication.restTemplate(template);
        }
        RestClient.Builder builder = switch (way) {
            case LOAD_BALANCED -> apps.restClient().clone().requestFactory(library);
            case LOAD_BALANCED_AND_MUTATED ->
                apps.restClient().clone().requestFactory(library).build().mutate();
            case ROLLCALL_BALANCED -> apps.ownRestClient();
            default -> apps.ownRestClient().requestFactory(library);
        };
        return ClientsApplication.client(builder.requestInterceptor(interceptor).build());
    }

    private void follow(ClientKind kind) {
        apps.rollcall(kind).service(service).awaitInstances(2, SOON);
    }
}
