package io.rollcall.mock.internal.http;

import static io.rollcall.mock.request.Operation.REGISTER;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.rollcall.mock.MockRegistry;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

class AccessLogTest {
    private static final JsonMapper JSON = new JsonMapper();

    private final ByteArrayOutputStream out = new ByteArrayOutputStream();

    private List<JsonNode> lines() {
        return out.toString(StandardCharsets.UTF_8).lines().map(JSON::readTree).toList();
    }

    /** Waits for a line, because a stopping registry waits only briefly for its log. */
    private void awaitLineOf(String path) {
        await().pollInterval(Duration.ofMillis(5))
                .until(() -> out.toString(StandardCharsets.UTF_8), text -> text.contains(path) && text.endsWith("\n"));
    }

    @Test
    void hasALineOfJsonForEachRequest() {
        try (MockRegistry registry = MockRegistry.builder().accessLog(out).start()) {
            Api.of(registry).get("/services/orders/instances?password=s3cret", "User-Agent", "a \"test\"");
            Api.of(registry).get("/unknown", "Authorization", "Bearer s3cret");
            awaitLineOf("/unknown");
        }

        assertThat(lines()).hasSize(2);
        JsonNode firstLine = lines().get(0);
        assertThat(firstLine.propertyNames())
                .containsExactly("time", "client", "method", "path", "status", "millis", "bytes", "agent");
        assertThat(firstLine.get("client").stringValue()).isEqualTo("127.0.0.1");
        assertThat(firstLine.get("path").stringValue()).isEqualTo("/services/orders/instances");
        assertThat(firstLine.get("status").intValue()).isEqualTo(200);
        assertThat(firstLine.get("bytes").longValue()).isPositive();
        assertThat(firstLine.get("agent").stringValue()).isEqualTo("a \"test\"");
        assertThat(lines().get(1).get("status").intValue()).isEqualTo(404);
        assertThat(out.toString(StandardCharsets.UTF_8)).doesNotContain("s3cret");
    }

    @Test
    @Tag("extended")
    void blockedOutputDoesNotBlockRequests() {
        CountDownLatch release = new CountDownLatch(1);
        OutputStream blockedOutput = new OutputStream() {
            @Override
            public void write(int value) throws IOException {
                try {
                    release.await();
                } catch (InterruptedException e) {
                    throw new IOException(e);
                }
                out.write(value);
            }
        };
        try (MockRegistry registry =
                MockRegistry.builder().accessLog(blockedOutput).journalSize(0).start()) {
            for (int i = 0; i < 2_200; i++) {
                Api.of(registry).get("/healthz");
            }
            release.countDown();
        }

        assertThat(lines()).anyMatch(line -> line.has("omitted"));
    }

    /**
     * Fault: The access log stops permanently after the disk fills up. A data file that contains {@code null} prevents
     * the registry from starting. A corrupted digit in a snapshot sends calls to the wrong address.
     */
    @Test
    void resumesWritingAfterOutputFailure() {
        AtomicBoolean isFull = new AtomicBoolean(true);
        OutputStream disk = new OutputStream() {
            @Override
            public void write(int value) throws IOException {
                if (isFull.get()) {
                    throw new IOException("No space left on device");
                }
                out.write(value);
            }
        };
        try (MockRegistry registry = MockRegistry.builder().accessLog(disk).start()) {
            Api.of(registry).get("/healthz");
            Api.of(registry).get("/healthz");
            isFull.set(false);
            Api.of(registry).get("/readyz");
            awaitLineOf("/readyz");
        }

        assertThat(lines())
                .last()
                .satisfies(line -> assertThat(line.get("path").stringValue()).isEqualTo("/readyz"));
    }

    @Test
    void logsStatusZeroWithoutResponse() {
        try (MockRegistry registry = MockRegistry.builder().accessLog(out).start()) {
            registry.faults().on(REGISTER).reset().once();
            assertThatThrownBy(() -> Api.of(registry).register("{'serviceName':'a','ip':'10.0.0.1','port':1}"))
                    .isInstanceOf(UncheckedIOException.class);
            await().until(() -> out.size() > 0);
        }

        assertThat(lines()).extracting(line -> line.get("status").intValue()).containsExactly(0);
    }
}
