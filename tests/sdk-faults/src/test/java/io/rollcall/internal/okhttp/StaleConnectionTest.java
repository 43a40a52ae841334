package io.rollcall.internal.okhttp;

import static io.rollcall.testing.process.TestTimeouts.AWAIT_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.rollcall.http.ServiceCallException;
import io.rollcall.model.Outcome;
import io.rollcall.testing.Certificate;
import io.rollcall.testing.HttpInstance;
import io.rollcall.testing.VirtualScheduler;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import okhttp3.MediaType;
import okhttp3.OkHttpClient;
import okhttp3.Request;
import okhttp3.RequestBody;
import okhttp3.Response;
import okio.BufferedSink;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that idle connections that the server has closed neither fail a call nor count as attempts. */
class StaleConnectionTest {
    /** A short pause, so that the client sees time advance. */
    private static final Duration IDLE_TIME = Duration.ofNanos(50_000);

    private static final int CALLS = 6;

    private final VirtualScheduler time = new VirtualScheduler();
    /** The retry budget is zero, so there is no second attempt. */
    private final TestedService users = TestedService.on(
            CallRuntime.virtual(time),
            policy -> policy.retry(retry -> retry.budget(0).minPerSecond(0)));

    private final List<ClosingServer> servers = new ArrayList<>();

    @AfterEach
    void close() throws IOException {
        users.close();
        for (ClosingServer server : servers) {
            server.close();
        }
    }

    /**
     * Fault: The server closes an idle pooled connection, and the next call fails (okhttp#2738,
     * spring-cloud-gateway#1148).
     */
    @ParameterizedTest(name = "{0}, {1}")
    @CsvSource({"GET, true", "GET, false", "PUT, false", "POST, true", "POST, false"})
    void replacesClosedIdleConnectionTransparently(String method, boolean secure) throws Exception {
        Certificate certificate = Certificate.shared("users");
        ClosingServer server =
                offer(secure ? ClosingServer.afterEachResponse(certificate) : ClosingServer.afterEachResponse());
        OkHttpClient client = clientTrusting(certificate);

        for (int i = 0; i < CALLS; i++) {
            int completedCalls = i;
            await().until(() -> server.closedConnections() == completedCalls);
            time.advance(IDLE_TIME);
            assertThat(status(client, request(method))).isEqualTo(200);
        }

        assertThat(server.requests()).hasSize(CALLS).containsOnly(method + " /");
        assertThat(users.attemptSummaries()).containsExactlyElementsOf(Collections.nCopies(CALLS, "i-0 FIRST SUCCESS"));
    }

    @Test
    void callStaysOnItsInstance() throws IOException {
        ClosingServer first = offer(ClosingServer.afterEachResponse());
        ClosingServer second = offer(ClosingServer.afterEachResponse());

        for (int i = 0; i < CALLS; i++) {
            int completedCalls = i;
            await().until(() -> first.closedConnections() == completedCalls);
            assertThat(status(users.client(), request("GET"))).isEqualTo(200);
        }

        assertThat(first.requests()).hasSize(CALLS);
        assertThat(second.requests()).isEmpty();
    }

    @Test
    void succeedsIfAllIdleConnectionsWereClosed() throws IOException {
        ClosingServer server = offer(ClosingServer.onDemand());
        server.holdResponsesUntil(3);
        Stream.generate(users::getAsync)
                .limit(3)
                .toList()
                .forEach(call -> assertThat(call)
                        .succeedsWithin(AWAIT_TIMEOUT)
                        .asString()
                        .startsWith("200"));
        assertThat(server.connections()).isEqualTo(3);

        server.closeIdle();
        await().until(() -> server.closedConnections() == 3);

        assertThat(status(users.client(), request("GET"))).isEqualTo(200);
        assertThat(users.outcomes).hasSize(4).containsOnly(Outcome.SUCCESS);
    }

    @ParameterizedTest
    @ValueSource(strings = {"POST", "PUT"})
    void oneShotBodyIsSent(String method) throws IOException {
        ClosingServer server = offer(ClosingServer.afterEachResponse());
        status(users.client(), request("GET"));
        await().until(() -> server.closedConnections() == 1);
        time.advance(IDLE_TIME);

        Request oneShotRequest = TestedService.request()
                .method(method, new UndeclaredOneShotBody())
                .build();

        assertThat(status(users.client(), oneShotRequest)).isEqualTo(200);
        assertThat(server.requests()).containsExactly("GET /", method + " /");
    }

    /**
     * Fault: The server closes an idle connection just before a POST. The POST either fails, or is retried and
     * processed twice.
     */
    @ParameterizedTest(name = "secure: {0}")
    @ValueSource(booleans = {false, true})
    void postSkipsClosedConnections(boolean secure) throws Exception {
        Certificate certificate = Certificate.shared("users");
        ClosingServer server = offer(secure ? ClosingServer.onDemand(certificate) : ClosingServer.onDemand());
        OkHttpClient client = clientTrusting(certificate);
        server.holdResponsesUntil(3);
        Stream.generate(() -> users.getAsync(client))
                .limit(3)
                .toList()
                .forEach(call -> assertThat(call)
                        .succeedsWithin(AWAIT_TIMEOUT)
                        .asString()
                        .startsWith("200"));

        server.closeIdle();
        await().until(() -> server.closedConnections() == 3);
        time.advance(IDLE_TIME);

        assertThat(status(client, request("POST"))).isEqualTo(200);
        assertThat(server.requests()).containsExactly("GET /", "GET /", "GET /", "POST /");
        assertThat(status(client, request("POST"))).isEqualTo(200);
        assertThat(server.connections()).isEqualTo(4);
    }

    @Test
    void postFailsIfConnectionClosesConcurrently() throws IOException {
        HttpInstance server = users.start(exchange -> {
            if (exchange.getRequestMethod().equals("POST")) {
                HttpInstance.dropConnection(exchange);
            } else {
                HttpInstance.sendResponse(exchange, 200, "");
            }
        });
        users.start();
        users.fetchBody(request("GET"));

        assertThatThrownBy(() -> users.fetchBody(request("POST")))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("The request may have been processed");
        assertThat(server.requests()).hasSize(2);
    }

    /** Fault: OkHttp and browsers retry a POST after a 408 response. */
    @Test
    void returns408ResponseToPost() throws IOException {
        HttpInstance server = users.start(exchange ->
                HttpInstance.sendResponse(exchange, exchange.getRequestMethod().equals("POST") ? 408 : 200, ""));
        users.fetchBody(request("GET"));

        assertThat(status(users.client(), request("POST"))).isEqualTo(408);
        assertThat(server.requests()).hasSize(2);
    }

    @ParameterizedTest
    @ValueSource(strings = {"GET", "POST"})
    void ignores408SentOnIdleConnection(String method) throws IOException {
        ClosingServer server = offer(ClosingServer.with408());

        for (int i = 0; i < 3; i++) {
            int completedCalls = i;
            await().until(() -> server.closedConnections() == completedCalls);
            time.advance(IDLE_TIME);
            assertThat(status(users.client(), request(method))).isEqualTo(200);
        }
        assertThat(server.requests()).hasSize(3);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void handlesStaleConnectionWithHedgingOrAttemptTimeout(boolean hedged) throws IOException {
        try (TestedService service = TestedService.on(
                CallRuntime.real(),
                p -> hedged
                        ? p.hedging(io.rollcall.loadbalancer.policy.Hedging.after(Duration.ofHours(1)))
                        : p.attemptTimeout(Duration.ofMinutes(1)))) {
            ClosingServer server = closeLater(ClosingServer.afterEachResponse());
            service.addInstance(server.instance("users").id("i-0").build());

            for (int i = 0; i < 3; i++) {
                int completedCalls = i;
                await().until(() -> server.closedConnections() == completedCalls);
                assertThat(status(service.client(), request("GET"))).isEqualTo(200);
            }
            assertThat(service.attemptSummaries())
                    .containsExactly("i-0 FIRST SUCCESS", "i-0 FIRST SUCCESS", "i-0 FIRST SUCCESS");
            assertThat(service.inFlight()).isZero();
        }
    }

    @Test
    void reportsBrokenNewConnectionAsAttempt() throws IOException {
        users.start(HttpInstance::dropConnection);

        assertThatThrownBy(() -> users.fetchBody(request("GET")))
                .isInstanceOf(ServiceCallException.class)
                .hasMessageContaining("unexpected end of stream")
                .hasMessageNotContaining("not found: limit=0");
        // The selection for a retry on a new connection is released, because there is no retry budget.
        assertThat(users.outcomes).containsExactly(Outcome.CONNECTION_ERROR, Outcome.CANCELLED);
    }

    @Test
    void countsFailureIfServerStoppedListening() throws IOException {
        HttpInstance server = users.start();
        users.fetchBody(request("GET"));

        server.close();

        assertThatThrownBy(() -> users.fetchBody(request("GET")))
                .isInstanceOf(ServiceCallException.class)
                .hasMessageContaining("Connection refused");
        assertThat(users.attemptSummaries()).containsExactly("u-1 FIRST SUCCESS", "u-1 FIRST CONNECTION_REFUSED");
    }

    @Test
    void builtInClientClosesIdleConnections() throws IOException {
        try (TestedService service = TestedService.on(
                CallRuntime.real(), CallRuntime.config().withKeepAlive(Duration.ofMillis(50)), policy -> policy)) {
            service.start();
            service.fetchBody(request("GET"));

            await().untilAsserted(
                            () -> assertThat(service.pool().connectionCount()).isZero());
        }
    }

    private ClosingServer offer(ClosingServer server) {
        closeLater(server);
        users.addInstance(
                server.instance("users").id("i-" + (servers.size() - 1)).build());
        return server;
    }

    private ClosingServer closeLater(ClosingServer server) {
        servers.add(server);
        return server;
    }

    private OkHttpClient clientTrusting(Certificate certificate) {
        return users.client()
                .newBuilder()
                .sslSocketFactory(certificate.context().getSocketFactory(), certificate.trust())
                .build();
    }

    private static Request request(String method) {
        RequestBody body = method.equals("GET") ? null : RequestBody.create("order", MediaType.get("text/plain"));
        return TestedService.request().method(method, body).build();
    }

    private static int status(OkHttpClient client, Request request) throws IOException {
        try (Response response = client.newCall(request).execute()) {
            response.body().string();
            return response.code();
        }
    }

    /** A one-shot body that does not declare itself as one-shot. */
    private static final class UndeclaredOneShotBody extends RequestBody {
        private boolean written;

        @Override
        public @Nullable MediaType contentType() {
            return null;
        }

        @Override
        public void writeTo(BufferedSink sink) throws IOException {
            assertThat(written).isFalse();
            written = true;
            sink.writeUtf8("once");
        }
    }
}
