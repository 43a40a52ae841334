package io.rollcall.internal.okhttp.attempt;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpExchange;
import io.rollcall.internal.okhttp.CallRuntime;
import io.rollcall.internal.okhttp.TestedService;
import io.rollcall.model.Outcome;
import io.rollcall.testing.HttpInstance;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import okhttp3.Cache;
import okhttp3.Call;
import okhttp3.OkHttpClient;
import okhttp3.Request;
import okhttp3.Response;
import okhttp3.sse.EventSource;
import okhttp3.sse.EventSourceListener;
import okhttp3.sse.EventSources;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how long a call stays in flight, and when a failed body counts against the instance. */
class InFlightTest {

    @TempDir
    File directory = Path.of("").toFile();

    @AutoClose
    private TestedService users = TestedService.onRealTime();

    @Test
    void staysInFlightUntilBodyIsClosed() throws IOException {
        users.start(this::sendPartialBodyAndHang);

        Response response = users.call(TestedService.request().build());
        assertThat(users.inFlight()).isEqualTo(1);
        assertThat(users.attemptSummaries()).containsExactly("u-1 FIRST SUCCESS");

        response.close();
        assertThat(users.inFlight()).isZero();
        assertThat(users.outcomes).containsExactly(Outcome.SUCCESS);
    }

    @Test
    void staysInFlightUntilBodyIsFullyRead() throws IOException {
        users.start();

        try (Response response = users.call(TestedService.request().build())) {
            response.body().string();
            assertThat(users.inFlight()).isZero();
        }
    }

    @Test
    void completesAtHeadersIfThereIsNoBody() throws IOException {
        users.start(exchange -> exchange.sendResponseHeaders(204, -1));

        try (Response response = users.call(TestedService.request().build())) {
            assertThat(response.code()).isEqualTo(204);
            assertThat(users.inFlight()).isZero();
        }
    }

    @Test
    void staysInFlightUntilLastBodyAfterRedirect() throws IOException {
        users.start(exchange -> {
            if (exchange.getRequestURI().getPath().equals("/")) {
                exchange.getResponseHeaders().set("Location", "/next");
                HttpInstance.sendResponse(exchange, 302, "elsewhere");
            } else {
                sendPartialBodyAndHang(exchange);
            }
        });

        Response response = users.call(TestedService.request().build());
        assertThat(users.inFlight()).isEqualTo(1);

        response.close();
        assertThat(users.inFlight()).isZero();
    }

    @ParameterizedTest
    @ValueSource(ints = {200, 204})
    void completesWithBodyEvenIfCallContinues(int status) throws IOException {
        users.start(exchange -> exchange.sendResponseHeaders(status, -1));
        List<Integer> inFlightCounts = new ArrayList<>();
        OkHttpClient base = new OkHttpClient.Builder()
                .addInterceptor(chain -> {
                    Response response = chain.proceed(chain.request());
                    response.body().string();
                    inFlightCounts.add(users.inFlight());
                    return response;
                })
                .build();

        users.clients
                .newBalancedClient(base)
                .newCall(TestedService.request().build())
                .execute()
                .close();

        assertThat(inFlightCounts).containsExactly(0);
    }

    @Test
    void countsTruncatedBodyAsConnectionError() throws IOException {
        users.start(exchange -> {
            exchange.sendResponseHeaders(200, 1_000);
            exchange.getResponseBody().write('x');
            exchange.getResponseBody().flush();
            HttpInstance.dropConnection(exchange);
        });

        try (Response response = users.call(TestedService.request().build())) {
            assertThatThrownBy(() -> response.body().string()).isInstanceOf(IOException.class);
        }
        assertThat(users.outcomes).containsExactly(Outcome.CONNECTION_ERROR);
        assertThat(users.inFlight()).isZero();
    }

    @Test
    void ejectsInstanceAfterRepeatedTruncatedBodies() throws IOException {
        users.start(exchange -> {
            exchange.sendResponseHeaders(200, 1_000);
            exchange.getResponseBody().write('x');
            exchange.getResponseBody().flush(); // Otherwise newer JDKs buffer the response headers.
            HttpInstance.dropConnection(exchange);
        });
        users.start();

        for (int i = 0; i < 3; i++) {
            assertThatThrownBy(() -> users.fetchBody(TestedService.request().build()))
                    .isInstanceOf(IOException.class);
        }

        assertThat(users.fetchBody(TestedService.request().build())).isEqualTo("u-2");
    }

    @Test
    void doesNotBlameInstanceIfReaderCancels() throws IOException {
        users.start(this::sendPartialBodyAndHang);
        Call call = users.client().newCall(TestedService.request().build());
        Response response = call.execute();

        call.cancel();
        assertThatThrownBy(() -> response.body().string()).isInstanceOf(IOException.class);

        assertThat(users.outcomes).containsExactly(Outcome.SUCCESS);
        assertThat(users.inFlight()).isZero();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Tag("extended")
    void releasesLeakedResponseAfterGarbageCollection(boolean separateAttempts) throws IOException {
        users.close();
        users = TestedService.on(
                CallRuntime.real(), p -> p.attemptTimeout(separateAttempts ? Duration.ofHours(1) : null));
        users.start(exchange -> {
            if (exchange.getRequestURI().getPath().equals("/dropped")) {
                sendPartialBodyAndHang(exchange);
            }
            HttpInstance.sendResponse(exchange, 200, "");
        });
        Response openResponse = users.call(streamingRequest());
        leakResponse();
        assertThat(users.inFlight()).isEqualTo(2);

        await().until(() -> {
            System.gc();
            users.fetchBody(TestedService.request().build());
            return users.inFlight() == 1;
        });
        openResponse.close();
        assertThat(users.inFlight()).isZero();
        assertThat(users.outcomes).containsOnly(Outcome.SUCCESS);
    }

    private static Request streamingRequest() {
        return TestedService.request().url("http://users/dropped").build();
    }

    private void leakResponse() throws IOException {
        assertThat(users.call(streamingRequest()).code()).isEqualTo(200);
    }

    @Test
    void unreadResponseCompletesOnCancellation() throws IOException {
        users.start(this::sendPartialBodyAndHang);
        Call call = users.client().newCall(TestedService.request().build());
        Response response = call.execute();

        call.cancel();

        assertThat(users.inFlight()).isZero();
        assertThat(users.outcomes).containsExactly(Outcome.SUCCESS);
        response.close();
    }

    @Test
    void keepsEventStreamInFlightUntilCancelled() {
        users.start(exchange -> {
            exchange.getResponseHeaders().set("Content-Type", "text/event-stream");
            sendPartialBodyAndHang(exchange);
        });
        EventSource stream = EventSources.createFactory(users.client())
                .newEventSource(TestedService.request().build(), new EventSourceListener() {});
        await().until(() -> !users.attempts.isEmpty());
        assertThat(users.inFlight()).isEqualTo(1);

        stream.cancel();

        await().untilAsserted(() -> assertThat(users.outcomes).containsExactly(Outcome.SUCCESS));
        assertThat(users.inFlight()).isZero();
    }

    @Test
    void doesNotCountCachedResponse() throws IOException {
        users.start(200, "Cache-Control", "max-age=60");
        try (Cache cache = new Cache(directory, 100_000)) {
            OkHttpClient cachingClient =
                    users.client().newBuilder().cache(cache).build();
            for (int i = 0; i < 2; i++) {
                try (Response response =
                        cachingClient.newCall(TestedService.request().build()).execute()) {
                    assertThat(response.body().string()).isEqualTo("status 200");
                }
            }
        }

        assertThat(users.servers.get(0).requests()).hasSize(1);
        assertThat(users.outcomes).containsExactly(Outcome.SUCCESS, Outcome.CANCELLED);
        assertThat(users.inFlight()).isZero();
    }

    @Test
    void doesNotBlameInstanceIfInterceptorThrows() {
        users.start();
        OkHttpClient client = users.client()
                .newBuilder()
                .addInterceptor(chain -> {
                    throw new IllegalArgumentException("odd");
                })
                .build();

        assertThatThrownBy(() -> client.newCall(TestedService.request().build()).execute())
                .isInstanceOf(IllegalArgumentException.class);

        assertThat(users.outcomes).containsExactly(Outcome.CANCELLED);
    }

    private void sendPartialBodyAndHang(HttpExchange exchange) throws IOException {
        exchange.sendResponseHeaders(200, 0);
        exchange.getResponseBody().write("begun".getBytes(java.nio.charset.StandardCharsets.UTF_8));
        exchange.getResponseBody().flush();
        users.hang();
    }
}
