package io.rollcall.mock.internal.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.mock.MockRegistry;
import io.rollcall.mock.clock.VirtualClock;
import io.rollcall.mock.instance.RegistrationRequest;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Checks that a subscriber that does not read only occupies its connection, and only for a limited time. */
class SlowSubscriberTest {
    private static final int INSTANCE_COUNT = 2_000;
    private static final String REQUEST_WITH_BODY =
            "GET /services/events?service=large HTTP/1.1\r\nHost: localhost\r\nContent-Length: 5\r\n\r\n";
    private static final String EVENT = "event: snapshot";

    private final VirtualClock clock = VirtualClock.create();

    @AutoClose
    private final MockRegistry registry =
            MockRegistry.builder().clock(clock).ttl(Duration.ofHours(1)).start();

    @Test
    void receivesLatestSnapshotAfterResumingReads() throws IOException {
        fillService();
        try (Socket socket = subscribe()) {
            for (int change = 1; change <= 300; change++) {
                registry.register(instance(0, "changed-" + change));
            }
            long lastRevision = registry.services().get(0).revision();
            long events = readUntil(socket, "id: " + lastRevision + "\n");

            assertThat(events)
                    .as("events that were sent for 300 changes of a large service")
                    .isLessThan(150);
        }
    }

    @Test
    void disconnectsSubscriberThatNeverReads() throws IOException {
        fillService();
        try (Socket socket = subscribe()) {
            await().until(() -> subscribers() == 1);
            for (int change = 1; change <= 50; change++) {
                registry.register(instance(0, "changed-" + change));
            }
            await().untilAsserted(() -> {
                clock.advance(Duration.ofSeconds(31));
                assertThat(subscribers()).isZero();
            });
            assertThat(socket.isConnected()).isTrue();
        }
    }

    @Test
    void keepsSubscriberThatReadsSlowly() throws IOException {
        try (Socket socket = subscribe()) {
            await().until(() -> subscribers() == 1);
            for (int minute = 0; minute < 10; minute++) {
                clock.advance(Duration.ofMinutes(1));
            }
            fillService();
            readUntil(socket, "id: " + INSTANCE_COUNT + "\n");
            assertThat(subscribers()).isEqualTo(1);
        }
    }

    @Test
    void releasesSlotIfConnectionClosesBeforeStreamStarts() {
        try (MockRegistry limitedRegistry =
                MockRegistry.builder().maxConnectionsPerAddress(1).start()) {
            // Each new connection evicts the previous connection, which is still waiting for its request body.
            IntStream.range(0, 6_000).parallel().forEach(i -> {
                try (Socket socket = new Socket("127.0.0.1", limitedRegistry.port())) {
                    socket.getOutputStream().write(REQUEST_WITH_BODY.getBytes(StandardCharsets.US_ASCII));
                    socket.getInputStream().read();
                } catch (IOException e) {
                    assertThat(e).isInstanceOf(SocketException.class);
                }
            });
            await().ignoreExceptions()
                    .untilAsserted(
                            () -> assertThat(subscribers(limitedRegistry)).isZero());
        }
    }

    private void fillService() {
        for (int i = 0; i < INSTANCE_COUNT; i++) {
            registry.register(instance(i, "first"));
        }
    }

    private static RegistrationRequest instance(int number, String text) {
        return RegistrationRequest.of("large", "10.0.0.1", 8080)
                .id("l-" + number)
                .metadata("text", text + "x".repeat(900))
                .build();
    }

    private long subscribers() {
        return subscribers(registry);
    }

    private static long subscribers(MockRegistry registry) {
        String text = Api.of(registry).get("/metrics").body();
        String line = text.lines()
                .filter(l -> l.startsWith("rollcall_registry_subscribers "))
                .findAny()
                .orElseThrow();
        return (long) Double.parseDouble(line.substring(line.indexOf(' ')));
    }

    private Socket subscribe() throws IOException {
        Socket socket = new Socket("127.0.0.1", registry.port());
        socket.setSoTimeout(10_000);
        socket.getOutputStream()
                .write("GET /services/events?service=large HTTP/1.1\r\nHost: localhost\r\n\r\n"
                        .getBytes(StandardCharsets.US_ASCII));
        return socket;
    }

    /** Reads until {@code text} arrives, and returns the number of events received. */
    private static long readUntil(Socket socket, String text) throws IOException {
        InputStream in = socket.getInputStream();
        byte[] buffer = new byte[1 << 16];
        StringBuilder pendingText = new StringBuilder();
        long events = 0;
        while (pendingText.indexOf(text) < 0) {
            int read = in.read(buffer);
            assertThat(read).isPositive();
            pendingText.append(new String(buffer, 0, read, StandardCharsets.ISO_8859_1));
            for (int index = pendingText.indexOf(EVENT);
                    index >= 0 && pendingText.indexOf(text) < 0;
                    index = pendingText.indexOf(EVENT)) {
                events++;
                pendingText.delete(0, index + EVENT.length());
            }
            pendingText.delete(0, Math.max(0, pendingText.length() - read - 64));
        }
        return events;
    }
}
