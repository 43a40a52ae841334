package io.rollcall.spring.internal.call;

import static io.rollcall.testing.process.GarbageCollection.awaitCollection;
import static io.rollcall.testing.process.TestTimeouts.AWAIT_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.DiscoveredService;
import io.rollcall.Rollcall;
import io.rollcall.http.RollcallHeaders;
import java.lang.ref.WeakReference;
import java.net.ConnectException;
import java.net.URI;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.core.io.buffer.DataBuffer;
import org.springframework.core.io.buffer.DefaultDataBuffer;
import org.springframework.http.HttpHeaders;
import org.springframework.http.HttpMethod;
import org.springframework.http.HttpStatus;
import org.springframework.http.ResponseEntity;
import org.springframework.mock.http.client.reactive.MockClientHttpRequest;
import org.springframework.mock.http.client.reactive.MockClientHttpResponse;
import org.springframework.util.CollectionUtils;
import org.springframework.web.reactive.function.BodyInserters;
import org.springframework.web.reactive.function.client.ClientRequest;
import org.springframework.web.reactive.function.client.ClientResponse;
import org.springframework.web.reactive.function.client.ExchangeFunction;
import org.springframework.web.reactive.function.client.ExchangeFunctions;
import org.springframework.web.reactive.function.client.ExchangeStrategies;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;
import reactor.util.context.Context;

class WebClientExchangeTest {

    /** An event loop can start to write a request just after another thread has cancelled that request. */
    @Test
    void attemptThatTimedOutDoesNotConsumeTheBodyOfTheRetry() {
        List<ClientRequest> attempts = new CopyOnWriteArrayList<>();
        ExchangeFunction transport = request -> {
            attempts.add(request);
            return attempts.size() == 1
                    ? Mono.never()
                    : write(attempts.get(0))
                            .onErrorComplete()
                            .then(Mono.defer(() -> write(request)))
                            .map(body -> ClientResponse.create(HttpStatus.OK)
                                    .body(body)
                                    .build());
        };
        Iterator<String> oneShotParts = List.of("the ", "body").iterator();
        ClientRequest put = ClientRequest.create(HttpMethod.PUT, URI.create("http://users/"))
                .body(Flux.fromIterable(() -> oneShotParts), String.class)
                .build();

        assertThat(execute(put, transport)).isEqualTo("the body");
    }

    /** Reactor Netty releases the connection on that cancellation. With the JDK's client, the body stays readable. */
    @Test
    void cancellationAfterResponseReachesLibraryAndDoesNotDrainBody() {
        List<String> signals = new CopyOnWriteArrayList<>();
        ClientResponse rawResponse = ClientResponse.create(HttpStatus.OK)
                .body(Flux.<DataBuffer>never().doOnSubscribe(subscription -> signals.add("read")))
                .build();
        ExchangeFunction transport = request -> Mono.just(rawResponse).doOnCancel(() -> signals.add("cancelled"));
        ClientRequest get = ClientRequest.create(HttpMethod.GET, URI.create("http://users/"))
                .build();

        try (Rollcall rollcall = Rollcall.connect("static:users=127.0.0.1:1")) {
            DiscoveredService users = rollcall.service("users");
            users.awaitInstances(1, AWAIT_TIMEOUT);
            new WebClientExchange(BalancedService.of(users), (attempt, sentRequest) -> sentRequest, get, transport)
                    .execute(Context.empty())
                    .doOnNext(response -> signals.add("response"))
                    .flatMap(response -> Mono.never())
                    .subscribe()
                    .dispose();

            assertThat(signals).containsExactly("response", "cancelled");
            assertThat(users.explain().toString()).contains("0 in flight");
        }
    }

    /** The connectors for the JDK's and Apache's clients release a connection only through the response body. */
    @Test
    void releasesResponseThatCancellationKeepsFromApplication() {
        List<String> signals = new CopyOnWriteArrayList<>();
        ClientResponse rawResponse = ClientResponse.create(HttpStatus.OK)
                .body(Flux.<DataBuffer>empty().doOnSubscribe(subscription -> signals.add("released")))
                .build();
        Sinks.One<ClientResponse> arrival = Sinks.one();
        Disposable.Swap call = Disposables.swap();
        ExchangeFunction transport = request -> arrival.asMono().doOnNext(response -> call.dispose());
        ClientRequest get = ClientRequest.create(HttpMethod.GET, URI.create("http://users/"))
                .build();

        try (Rollcall rollcall = Rollcall.connect("static:users=127.0.0.1:1")) {
            DiscoveredService users = rollcall.service("users");
            users.awaitInstances(1, AWAIT_TIMEOUT);
            call.update(new WebClientExchange(
                            BalancedService.of(users), (attempt, sentRequest) -> sentRequest, get, transport)
                    .execute(Context.empty())
                    .subscribe(response -> signals.add("response")));

            arrival.tryEmitValue(rawResponse);

            assertThat(signals).containsExactly("released");
        }
    }

    /** Reactor Netty keeps the first request to each address. */
    @ParameterizedTest
    @ValueSource(strings = {"response", "failure", "cancellation"})
    void releasesCopyOfBodyWhenCallEnds(String ending) {
        List<ClientRequest> keptRequests = new CopyOnWriteArrayList<>();
        List<WeakReference<byte[]>> copies = new CopyOnWriteArrayList<>();
        ExchangeFunction transport = request -> {
            keptRequests.add(request);
            MockClientHttpRequest output = new MockClientHttpRequest(request.method(), request.url());
            output.setWriteHandler(body -> body.cast(DefaultDataBuffer.class)
                    .doOnNext(buffer -> copies.add(
                            new WeakReference<>(buffer.getNativeBuffer().array())))
                    .then());
            request.writeTo(output, ExchangeStrategies.withDefaults()).subscribe();
            return switch (ending) {
                case "response" ->
                    Mono.just(ClientResponse.create(HttpStatus.OK).build());
                case "failure" -> Mono.error(new IllegalStateException("of this test"));
                default -> Mono.never();
            };
        };
        ClientRequest post = ClientRequest.create(HttpMethod.POST, URI.create("http://users/"))
                .body(BodyInserters.fromValue("the body"))
                .build();

        try (Rollcall rollcall = Rollcall.connect("static:users=127.0.0.1:1")) {
            DiscoveredService users = rollcall.service("users");
            users.awaitInstances(1, AWAIT_TIMEOUT);
            new WebClientExchange(BalancedService.of(users), (attempt, sentRequest) -> sentRequest, post, transport)
                    .execute(Context.empty())
                    .onErrorComplete()
                    .subscribe()
                    .dispose();

            await().until(() -> copies.size() == 1);
            awaitCollection(copies);
            assertThat(keptRequests).hasSize(1);
        }
    }

    /** The JDK's connector asks for the body before it connects. */
    @Test
    void retriesEmptyBodyAfterRefusedConnection() {
        AtomicInteger attempts = new AtomicInteger();
        ExchangeFunction transport = request -> write(request)
                .then(Mono.defer(() -> attempts.incrementAndGet() == 1
                        ? Mono.error(new ConnectException("Connection refused"))
                        : Mono.just(
                                ClientResponse.create(HttpStatus.OK).body("ok").build())));
        ClientRequest put = ClientRequest.create(HttpMethod.PUT, URI.create("http://users/"))
                .body(BodyInserters.fromDataBuffers(Mono.<DataBuffer>empty()))
                .build();

        assertThat(execute(put, transport)).isEqualTo("ok");
    }

    /** Jetty's connector has such headers with Spring Boot 3.5 and 4.1.0. */
    @ParameterizedTest
    @ValueSource(strings = {"X-Other", RollcallHeaders.REFUSED})
    void acceptsResponseWithImmutableHeaders(String header) {
        MockClientHttpResponse rawResponse = new MockClientHttpResponse(HttpStatus.CREATED) {
            @Override
            public HttpHeaders getHeaders() {
                return new HttpHeaders(
                        CollectionUtils.toMultiValueMap(Map.of(header, List.of("1"), "X-Kept", List.of("2"))));
            }
        };
        rawResponse.setBody("stored");
        ExchangeFunction transport = ExchangeFunctions.create((method, url, writer) -> Mono.just(rawResponse));
        ClientRequest post = ClientRequest.create(HttpMethod.POST, URI.create("http://users/"))
                .build();

        try (Rollcall rollcall = Rollcall.connect("static:users=127.0.0.1:1")) {
            ResponseEntity<String> response = new WebClientExchange(
                            BalancedService.of(rollcall.service("users")),
                            (attempt, sentRequest) -> sentRequest,
                            post,
                            transport)
                    .execute(Context.empty())
                    .flatMap(clientResponse -> clientResponse.toEntity(String.class))
                    .block(AWAIT_TIMEOUT);

            assertThat(response.getBody()).isEqualTo("stored");
            assertThat(response.getHeaders().headerNames()).contains("X-Kept").doesNotContain(RollcallHeaders.REFUSED);
        }
    }

    private static String execute(ClientRequest request, ExchangeFunction transport) {
        try (Rollcall rollcall = Rollcall.builder()
                .registry("static:users=127.0.0.1:1,127.0.0.1:2")
                .service("users", policy -> policy.attemptTimeout(Duration.ofSeconds(1)))
                .build()) {
            BalancedService users = BalancedService.of(rollcall.service("users"));
            return new WebClientExchange(users, (attempt, sentRequest) -> sentRequest, request, transport)
                    .execute(Context.empty())
                    .flatMap(response -> response.bodyToMono(String.class))
                    .block(AWAIT_TIMEOUT);
        }
    }

    private static Mono<String> write(ClientRequest request) {
        MockClientHttpRequest sentRequest = new MockClientHttpRequest(request.method(), request.url());
        return request.writeTo(sentRequest, ExchangeStrategies.withDefaults())
                .then(Mono.defer(sentRequest::getBodyAsString));
    }
}
