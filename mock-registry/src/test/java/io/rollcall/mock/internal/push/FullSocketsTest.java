package io.rollcall.mock.internal.push;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.mock.clock.VirtualClock;
import io.rollcall.mock.instance.RegistrationRequest;
import io.rollcall.mock.internal.server.HttpListener;
import io.rollcall.mock.internal.store.InstanceStore;
import io.rollcall.mock.internal.store.LeaseConfig;
import io.rollcall.mock.internal.store.StoreLimits;
import io.undertow.server.HttpServerExchange;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.xnio.XnioIoThread;
import org.xnio.conduits.AbstractStreamSinkConduit;
import org.xnio.conduits.StreamSinkConduit;

/** Counts the writes to event streams whose clients have stopped reading. */
class FullSocketsTest {
    private static final int SUBSCRIBERS = 20;
    private static final int CHANGES = 100;
    private static final byte[] LARGE_EVENT = "x".repeat(256 * 1024).getBytes(StandardCharsets.US_ASCII);

    private final VirtualClock clock = VirtualClock.create();
    private final PushHub hub = new PushHub(SUBSCRIBERS, Long.MAX_VALUE);
    private final InstanceStore store = new InstanceStore(
            clock,
            new LeaseConfig(Duration.ofSeconds(30), Duration.ofSeconds(10), Duration.ofSeconds(1), Duration.ZERO),
            new StoreLimits(10, Long.MAX_VALUE, Long.MAX_VALUE),
            hub);
    private final UnsentBytes unsentBytes = new UnsentBytes(clock, Long.MAX_VALUE);
    private final List<CountingConduit> streams = new CopyOnWriteArrayList<>();
    private final List<Socket> clients = new ArrayList<>();
    private final CompletableFuture<XnioIoThread> thread = new CompletableFuture<>();
    private HttpListener listener;

    @BeforeEach
    void listen() throws IOException {
        listener = HttpListener.start(
                new HttpListener.Config(
                        "full-sockets", "127.0.0.1", 0, 1, 100, Duration.ofMinutes(1), HttpListener.IDLE_TIMEOUT),
                this::open);
    }

    @AfterEach
    void close() throws IOException {
        for (Socket client : clients) {
            client.close();
        }
        listener.stop();
    }

    @Test
    void doesNotWriteToFullSockets() throws IOException {
        for (int i = 0; i < SUBSCRIBERS; i++) {
            clients.add(subscribe());
        }
        await().until(() -> streams.size() == SUBSCRIBERS);
        await().pollInterval(Duration.ofMillis(10)).until(() -> {
            change();
            return streams.stream().allMatch(stream -> stream.full);
        });
        int previousWrites = writes();

        for (int i = 0; i < CHANGES; i++) {
            change();
        }

        assertThat(writes() - previousWrites)
                .as("writes that %d changes tried on %d full sockets", CHANGES, SUBSCRIBERS)
                .isLessThan(CHANGES);
    }

    private void open(HttpServerExchange exchange) {
        thread.complete(exchange.getIoThread());
        exchange.addResponseWrapper((factory, ignored) -> {
            CountingConduit conduit = new CountingConduit(factory.create());
            streams.add(conduit);
            return conduit;
        });
        hub.reserve(0);
        exchange.dispatch(
                exchange.getIoThread(),
                () -> hub.add(new Subscriber(
                        exchange,
                        List.of("orders"),
                        0,
                        -1,
                        false,
                        store,
                        snapshot -> LARGE_EVENT,
                        false,
                        unsentBytes,
                        clock,
                        Duration.ofMinutes(1))));
    }

    private Socket subscribe() throws IOException {
        Socket client = new Socket();
        client.setReceiveBufferSize(4 * 1024);
        client.connect(new InetSocketAddress("127.0.0.1", listener.address().getPort()));
        client.getOutputStream().write("GET / HTTP/1.1\r\nHost: localhost\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
        return client;
    }

    /** Changes the service and waits until the I/O thread has processed the change. */
    private void change() {
        store.register(RegistrationRequest.of("orders", "10.0.0.1", 8080)
                .id("o-1")
                .metadata("change", Long.toString(store.revision()))
                .build());
        for (int turn = 0; turn < 2; turn++) {
            CompletableFuture<Void> barrier = new CompletableFuture<>();
            thread.join().execute(() -> barrier.complete(null));
            barrier.join();
        }
    }

    private int writes() {
        return streams.stream().mapToInt(stream -> stream.attempts.get()).sum();
    }

    /** Counts writes and flushes, and detects a full send buffer. */
    private static final class CountingConduit extends AbstractStreamSinkConduit<StreamSinkConduit> {
        private final AtomicInteger attempts = new AtomicInteger();
        private volatile boolean full;

        CountingConduit(StreamSinkConduit next) {
            super(next);
        }

        @Override
        public int write(ByteBuffer buffer) throws IOException {
            attempts.incrementAndGet();
            int written = super.write(buffer);
            full |= written == 0;
            return written;
        }

        @Override
        public long write(ByteBuffer[] parts, int offset, int length) throws IOException {
            attempts.incrementAndGet();
            long written = super.write(parts, offset, length);
            full |= written == 0;
            return written;
        }

        @Override
        public boolean flush() throws IOException {
            attempts.incrementAndGet();
            boolean flushed = super.flush();
            full |= !flushed;
            return flushed;
        }
    }
}
