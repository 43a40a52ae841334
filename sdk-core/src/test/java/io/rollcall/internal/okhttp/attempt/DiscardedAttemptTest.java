package io.rollcall.internal.okhttp.attempt;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rollcall.internal.okhttp.CallRuntime;
import io.rollcall.internal.okhttp.TestedService;
import io.rollcall.testing.VirtualScheduler;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import mockwebserver3.MockResponse;
import mockwebserver3.MockWebServer;
import okhttp3.Call;
import okhttp3.Interceptor;
import okhttp3.MediaType;
import okhttp3.RequestBody;
import okhttp3.Response;
import okhttp3.ResponseBody;
import okio.BufferedSink;
import okio.ForwardingSource;
import okio.Okio;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Tests that the retry loop releases each response and each selection that the caller does not receive. */
class DiscardedAttemptTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(1);

    private final VirtualScheduler time = new VirtualScheduler();
    private final AtomicInteger openResponses = new AtomicInteger();

    @AutoClose
    private final TestedService users = TestedService.on(CallRuntime.virtual(time), policy -> policy.timeout(TIMEOUT));

    @AfterEach
    void assertAllReleased() {
        assertThat(openResponses).hasValue(0);
        assertThat(users.inFlight()).isZero();
    }

    @Test
    void closesResponseThatArrivesAfterTimeout() {
        users.start();
        Call call = newCall(chain -> {
            Response response = chain.proceed(chain.request());
            time.advance(TIMEOUT);
            return response;
        });

        assertThatThrownBy(call::execute).isInstanceOf(SocketTimeoutException.class);
    }

    @Test
    void closes408ResponseOfIdleConnection() throws IOException {
        MockWebServer server = users.start(new MockWebServer());
        server.enqueue(new MockResponse.Builder().build());
        server.enqueue(new MockResponse.Builder()
                .code(408)
                .addHeader("Connection", "close")
                .build());
        server.enqueue(new MockResponse.Builder().build());
        users.fetchBody(TestedService.request().build());

        try (Response response =
                newCall(chain -> chain.proceed(chain.request())).execute()) {
            assertThat(response.code()).isEqualTo(200);
        }
    }

    @Test
    void reportsAttemptThatTimesOutBeforeItConnects() {
        users.start();
        Call call = newCall(chain -> {
            time.advance(TIMEOUT);
            return chain.proceed(chain.request());
        });

        assertThatThrownBy(call::execute).isInstanceOf(SocketTimeoutException.class);
        assertThat(users.attemptSummaries()).containsExactly("u-1 FIRST CONNECTION_ERROR");
    }

    @Test
    void releasesNextInstanceIfBodyIsConsumed() throws IOException {
        users.start(503);
        users.start();
        InputStream content = new ByteArrayInputStream(new byte[100]);
        RequestBody body = new RequestBody() {
            @Override
            public @Nullable MediaType contentType() {
                return null;
            }

            @Override
            public void writeTo(BufferedSink sink) throws IOException {
                sink.write(content.readAllBytes());
            }
        };

        assertThat(users.fetchBody(TestedService.request().put(body).build())).isEqualTo("status 503");
    }

    private Call newCall(Interceptor interceptor) {
        return users.client()
                .newBuilder()
                .addInterceptor(chain -> trackClosing(interceptor.intercept(chain)))
                .build()
                .newCall(TestedService.request().build());
    }

    private Response trackClosing(Response response) {
        openResponses.incrementAndGet();
        ForwardingSource source = new ForwardingSource(response.body().source()) {
            @Override
            public void close() throws IOException {
                openResponses.decrementAndGet();
                super.close();
            }
        };
        return response.newBuilder()
                .body(ResponseBody.create(Okio.buffer(source), null, -1))
                .build();
    }
}
