package io.rollcall;

import static io.rollcall.testing.process.TestTimeouts.AWAIT_TIMEOUT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.rollcall.event.InstrumentationListener;
import io.rollcall.event.RollcallListener;
import io.rollcall.event.WatchChangedEvent;
import io.rollcall.event.WatchFailedEvent;
import io.rollcall.model.ServiceInstance;
import io.rollcall.model.ServiceSnapshot.Source;
import io.rollcall.testing.LongTimeouts;
import io.rollcall.testing.PushedSnapshots;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks over real sockets that unusable events for one service do not affect other services. */
class UnusablePushesOnSocketsTest {

    private final ExecutorService executor = Executors.newCachedThreadPool();
    private final AtomicInteger revision = new AtomicInteger(1);
    private final AtomicInteger streams = new AtomicInteger();
    private final AtomicInteger fetchesOfGood = new AtomicInteger();
    private final List<WatchFailedEvent> failures = new CopyOnWriteArrayList<>();
    private final List<Boolean> watchStates = new CopyOnWriteArrayList<>();
    private HttpServer server;

    @BeforeEach
    void start() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.setExecutor(executor);
        server.createContext("/services/events", this::streamEvents);
        server.createContext("/services/good/instances", exchange -> {
            fetchesOfGood.incrementAndGet();
            respond(exchange, list("good"));
        });
        server.createContext("/services/bad/instances", exchange -> respond(exchange, list("bad")));
        server.start();
    }

    @AfterEach
    void stop() {
        server.stop(0);
        executor.shutdownNow();
    }

    /** Every 50 ms, sends an unusable event for one service and a valid event for the other service. */
    private void streamEvents(HttpExchange exchange) throws IOException {
        streams.incrementAndGet();
        try (exchange) {
            exchange.getResponseHeaders().add("Content-Type", "text/event-stream");
            exchange.sendResponseHeaders(200, 0);
            OutputStream out = exchange.getResponseBody();
            while (true) {
                writeEvent(out, list("bad").substring(0, 60));
                writeEvent(out, list("good"));
                out.flush();
                Thread.sleep(50);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static void writeEvent(OutputStream out, String json) throws IOException {
        out.write(("event: snapshot\ndata: " + json + "\n\n").getBytes(UTF_8));
    }

    private static void respond(HttpExchange exchange, String json) throws IOException {
        try (exchange) {
            exchange.getResponseHeaders().add("Content-Type", "application/json");
            exchange.sendResponseHeaders(200, 0);
            exchange.getResponseBody().write(json.getBytes(UTF_8));
        }
    }

    /** Returns a list with one instance, whose id is the revision. */
    private String list(String service) {
        int currentRevision = revision.get();
        return "{\"serviceName\":\"" + service + "\",\"incarnation\":\"one\",\"revision\":" + currentRevision
                + ",\"instances\":[{\"instanceId\":\"i-" + currentRevision
                + "\",\"ip\":\"10.0.0.1\",\"port\":80,\"status\":\"UP\"}]}";
    }

    @Test
    @Tag("extended")
    void unusableEventsDoNotAffectOtherServices() {
        RollcallListener listener = new InstrumentationListener() {
            @Override
            public void onWatchFailed(WatchFailedEvent event) {
                failures.add(event);
            }

            @Override
            public void onWatchChanged(WatchChangedEvent event) {
                watchStates.add(event.connected());
            }
        };
        String url = "http://127.0.0.1:" + server.getAddress().getPort();
        PushedSnapshots pushes = new PushedSnapshots();
        try (Rollcall rollcall = LongTimeouts.builder()
                .registry(url)
                .prefetch("bad", "good")
                .discoveryTtl(Duration.ofMinutes(5))
                .listener(listener)
                .listener(pushes)
                .build()) {
            DiscoveredService badService = rollcall.service("bad");
            DiscoveredService goodService = rollcall.service("good");
            badService.awaitInstances(1, AWAIT_TIMEOUT);
            goodService.awaitInstances(1, AWAIT_TIMEOUT);
            pushes.awaitPush("good", 1);
            await().until(() -> !failures.isEmpty());
            int initialStreams = streams.get();
            int maxFetches = Math.max(1, fetchesOfGood.get()); // The first fetch may still be on its way.

            for (int change = 2; change <= 4; change++) {
                revision.set(change);
                String id = "i-" + change;
                await().until(() -> hasOnlyInstance(goodService, id) && hasOnlyInstance(badService, id));
                pushes.awaitPush(
                        "good", snapshot -> snapshot.instances().get(0).id().equals(id));
                assertThat(badService.snapshot().source()).isEqualTo(Source.PULL);
            }

            assertThat(streams).hasValue(initialStreams);
            assertThat(fetchesOfGood).hasValueLessThanOrEqualTo(maxFetches);
            assertThat(watchStates).containsExactly(true);
            assertThat(failures).extracting(WatchFailedEvent::service).containsOnly("bad");
        }
    }

    private static boolean hasOnlyInstance(DiscoveredService service, String id) {
        return service.instances().stream().map(ServiceInstance::id).toList().equals(List.of(id));
    }
}
