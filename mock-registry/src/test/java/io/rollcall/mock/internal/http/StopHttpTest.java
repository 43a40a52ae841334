package io.rollcall.mock.internal.http;

import static io.rollcall.mock.request.Operation.SERVICES;
import static io.rollcall.testing.process.TestTimeouts.AWAIT_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.mock.MockRegistry;
import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Tests that a stopping registry completes pending requests and streams. */
class StopHttpTest {

    @AutoClose
    private final MockRegistry registry =
            MockRegistry.builder().stopTimeout(AWAIT_TIMEOUT).start();

    @Test
    void completesPendingRequestsOnStop() {
        registry.faults().on(SERVICES).delay(Duration.ofMillis(500)).once();
        CompletableFuture<Api.Response> response =
                CompletableFuture.supplyAsync(() -> Api.of(registry).get("/services"));
        await().until(() -> !registry.requests().isEmpty());

        registry.stop();

        assertThat(response.join().status()).isEqualTo(200);
    }

    @Test
    void closesStreamsGracefullyWithRetryHint() throws IOException {
        URL events = registry.uri().resolve("/services/events?service=orders").toURL();
        try (InputStream stream = events.openStream()) {
            assertThat(stream.readNBytes(": rollcall".length())).asString().isEqualTo(": rollcall");

            registry.stop();

            // If the connection were reset, this read would throw because the last chunk is missing.
            assertThat(stream.readAllBytes()).asString().endsWith("\n\nretry: 1000\n\n");
        }
    }
}
