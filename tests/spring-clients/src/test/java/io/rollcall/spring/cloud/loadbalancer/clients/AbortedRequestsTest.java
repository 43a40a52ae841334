package io.rollcall.spring.cloud.loadbalancer.clients;

import static io.rollcall.testing.process.TestTimeouts.AWAIT_TIMEOUT;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.rollcall.call.Deadline;
import io.rollcall.event.CallAttemptEvent;
import io.rollcall.model.Outcome;
import io.rollcall.spring.testing.Fleet;
import io.rollcall.testing.HttpInstance;
import java.io.EOFException;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.reactivestreams.Publisher;
import org.reactivestreams.Subscription;
import org.springframework.http.client.ClientHttpRequestFactory;
import org.springframework.http.client.HttpComponentsClientHttpRequestFactory;
import org.springframework.http.client.JdkClientHttpRequestFactory;
import org.springframework.http.client.ReactorClientHttpRequestFactory;
import org.springframework.http.client.SimpleClientHttpRequestFactory;
import org.springframework.web.client.RestClient;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Tests that a request which its own sender aborts has no effect on the instances. */
@ExtendWith(BalancedApps.Resolver.class)
class AbortedRequestsTest {
    /** Rollcall forgives an instance two consecutive lost connections. */
    private static final int UPLOADS = 4;

    private static final AtomicInteger SERVICE_COUNTER = new AtomicInteger();

    private final BalancedApps apps;
    private final Fleet users;
    private final String url;
    private final Semaphore arrivals = new Semaphore(0);

    AbortedRequestsTest(BalancedApps apps) {
        this.apps = apps;
        this.users = Fleet.start(apps.registry(), "users-aborted-" + SERVICE_COUNTER.incrementAndGet());
        this.url = "http://" + users.service() + "/";
        users.add("1.0.0", exchange -> {
            if (exchange.getRequestURI().getPath().equals("/error")) {
                HttpInstance.sendResponse(exchange, 500, "error page"); // as in Spring Boot
                return;
            }
            arrivals.release();
            exchange.getRequestBody().readAllBytes();
            HttpInstance.sendResponse(exchange, 200, "stored");
        });
    }

    @AfterEach
    void stop() {
        users.close();
    }

    @ParameterizedTest
    @EnumSource(names = {"GATEWAY", "GATEWAY_MVC"})
    void gatewayDoesNotBlameInstanceForAbortedUpload(ClientKind kind) throws Exception {
        abortUploads(kind, "POST /" + users.service() + "/photos HTTP/1.1");

        assertAllUploadsCancelled(kind);
    }

    @Test
    void mvcGatewayDoesNotBlameInstanceForErrorPageOfAbortedUpload() throws Exception {
        abortUploads(
                ClientKind.GATEWAY_MVC,
                "POST /photos HTTP/1.1\r\n" + WebMvcGateway.SERVICE_HEADER + ": " + users.service());

        assertAttemptsCancelled(ClientKind.GATEWAY_MVC, 2 * UPLOADS); // Each upload is followed by its error page.
    }

    @Test
    void mvcGatewayDoesNotBlameInstanceForErrorPageOfRejectedRequest() throws Exception {
        ClientKind kind = ClientKind.GATEWAY_MVC;
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + apps.port(kind) + "/WEB-INF/"))
                .header(WebMvcGateway.SERVICE_HEADER, users.service())
                .version(HttpClient.Version.HTTP_1_1)
                .timeout(AWAIT_TIMEOUT)
                .build();

        String page = HttpClient.newHttpClient()
                .send(request, BodyHandlers.ofString())
                .body();

        assertThat(page).isEqualTo("error page");
        assertAttemptsCancelled(kind, 1);
        assertThat(apps.rollcall(kind).service(users.service()).explain().toString())
                .contains(" 0 in flight");
    }

    private void abortUploads(ClientKind kind, String firstLines) throws Exception {
        String head = firstLines + "\r\nHost: shop\r\nContent-Type: image/png\r\nContent-Length: 100000\r\n\r\n";
        for (int i = 0; i < UPLOADS; i++) {
            try (Socket visitor = new Socket("127.0.0.1", Integer.parseInt(apps.port(kind)))) {
                visitor.getOutputStream().write((head + "x".repeat(20_000)).getBytes(US_ASCII));
                assertThat(arrivals.tryAcquire(AWAIT_TIMEOUT.toSeconds(), TimeUnit.SECONDS))
                        .isTrue();
            }
        }
    }

    static List<ClientHttpRequestFactory> libraries() {
        return List.of(
                new JdkClientHttpRequestFactory(),
                new HttpComponentsClientHttpRequestFactory(),
                new ReactorClientHttpRequestFactory(),
                new SimpleClientHttpRequestFactory());
    }

    @ParameterizedTest
    @MethodSource("libraries")
    void restClientDoesNotBlameInstanceIfSourceOfBodyFails(ClientHttpRequestFactory library) {
        RestClient client = apps.rollcallRestClient().requestFactory(library).build();

        for (int i = 0; i < UPLOADS; i++) {
            RestClient.RequestBodySpec request = client.post().uri(url).body(out -> {
                out.write(new byte[20_000]);
                throw new EOFException("The visitor has left.");
            });
            assertThatThrownBy(() -> request.retrieve().toBodilessEntity())
                    .hasStackTraceContaining("The visitor has left.");
        }

        assertAllUploadsCancelled(ClientKind.REST_CLIENT_OVER_JDK);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void webClientDoesNotBlameInstanceIfSourceOfBodyFails(boolean streamed) {
        Mono<String> failure = Mono.error(() -> new EOFException("The visitor has left."));
        Publisher<String> body = streamed ? Flux.just("start").concatWith(failure) : failure;
        Mono<?> upload = apps.webClient()
                .build()
                .post()
                .uri(url)
                .body(body, String.class)
                .retrieve()
                .toBodilessEntity();

        for (int i = 0; i < UPLOADS; i++) {
            assertThatThrownBy(() -> upload.block(AWAIT_TIMEOUT)).hasStackTraceContaining("The visitor has left.");
        }

        assertAllUploadsCancelled(ClientKind.WEB_CLIENT_OVER_NETTY);
    }

    @Test
    void webClientStartsNoAttemptIfSubscriberRejectsCall() {
        apps.rollcall(ClientKind.WEB_CLIENT_OVER_NETTY).service(users.service()).awaitInstances(1, AWAIT_TIMEOUT);

        postOrder().subscribe(null, null, null, Subscription::cancel);

        assertThat(apps.lifecycle(ClientKind.WEB_CLIENT_OVER_NETTY, users.service()))
                .isEmpty();
    }

    @Test
    void webClientKeepsDeadlineOfSubscriberIfDemandComesLater() {
        CompletableFuture<Subscription> subscription = new CompletableFuture<>();
        CompletableFuture<String> reply = new CompletableFuture<>();
        try (Deadline.Scope scope = Deadline.after(Duration.ofHours(1)).open()) {
            postOrder().subscribe(reply::complete, reply::completeExceptionally, null, subscription::complete);
        }

        subscription.thenAccept(pendingCall -> pendingCall.request(1));

        assertThat(reply).succeedsWithin(AWAIT_TIMEOUT);
        assertThat(users.instance(1).requests().get(0).getRequestHeaders().getFirst(Deadline.HEADER))
                .isNotNull();
    }

    @Test
    void gatewayStartsNoAttemptIfLimiterRejectsRequest() throws Exception {
        apps.rollcall(ClientKind.GATEWAY).service(users.service()).awaitInstances(1, AWAIT_TIMEOUT);

        Reply reply = apps.client(ClientKind.GATEWAY).get(users.service(), WebFluxGateway.FILTER_HEADER, "Limiter");

        assertThat(reply.status()).isEqualTo(429);
        assertThat(apps.lifecycle(ClientKind.GATEWAY, users.service())).isEmpty();
    }

    private Mono<String> postOrder() {
        return apps.webClient()
                .build()
                .post()
                .uri(url)
                .bodyValue("order")
                .retrieve()
                .bodyToMono(String.class);
    }

    private void assertAllUploadsCancelled(ClientKind kind) {
        assertAttemptsCancelled(kind, UPLOADS);
    }

    private void assertAttemptsCancelled(ClientKind kind, int count) {
        await().until(() -> apps.attempts(kind, users.service()).size() >= count);
        assertThat(apps.attempts(kind, users.service()))
                .extracting(CallAttemptEvent::outcome)
                .hasSize(count)
                .containsOnly(Outcome.CANCELLED);
    }
}
