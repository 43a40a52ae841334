package io.rollcall;

import static io.rollcall.testing.process.TestTimeouts.AWAIT_TIMEOUT;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.mock.MockRegistry;
import io.rollcall.mock.clock.VirtualClock;
import io.rollcall.mock.request.RequestPattern;
import io.rollcall.model.InstanceStatus;
import io.rollcall.model.ServiceInstance;
import io.rollcall.registration.Registration;
import io.rollcall.testing.ChildInstance;
import io.rollcall.testing.HttpInstance;
import io.rollcall.testing.process.ChildProcess;
import io.rollcall.time.TimeSource;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import okhttp3.OkHttpClient;
import okhttp3.Request;
import okhttp3.Response;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** What callers see when whole processes exit, hang or resume. */
@DisabledOnOs(OS.WINDOWS)
class ProcessFaultsTest {
    private static final Duration TTL = ofSeconds(2);
    private static final Duration SWEEP_INTERVAL = ofMillis(200);
    private static final Request ORDERS =
            new Request.Builder().url("http://orders/").build();

    /** The clock does not advance by itself, so a busy machine cannot make a lease expire. */
    private final VirtualClock clock = VirtualClock.create();

    private final MockRegistry registry = MockRegistry.builder()
            .clock(clock)
            .ttl(TTL)
            .heartbeat(ofMillis(500))
            .sweepInterval(SWEEP_INTERVAL)
            .start();
    private final String url = registry.uri().toString();
    private final List<AutoCloseable> resources = new ArrayList<>(List.of(registry));
    private final TimeSource time = TimeSource.system();

    @AfterEach
    void close() throws Exception {
        for (int i = resources.size() - 1; i >= 0; i--) {
            resources.get(i).close();
        }
    }

    @Test
    void terminatedProcessDrainsAndDeregistersFirst() {
        DiscoveredService orders = caller().service("orders");
        List<String> views = new CopyOnWriteArrayList<>();
        orders.onChange(change -> views.add(statuses(change.after().instances())));
        ChildProcess child = startChild("o-1");
        orders.awaitInstances(1, AWAIT_TIMEOUT);

        child.terminate();
        int code = child.awaitExit();

        assertThat(code).isEqualTo(143);
        assertThat(registry.instances("orders")).isEmpty();
        await().untilAsserted(() -> assertThat(views).endsWith("[DRAINING]", "[]"));
        assertThat(views).containsExactly("[UP]", "[DRAINING]", "[]");
    }

    @Test
    void finishesCloseIfTerminatedWhileClosing() {
        ChildProcess child = closeLater(ChildProcess.start(ChildInstance.class, url, "orders", "o-1", "close"));
        child.awaitLine("state DRAINING");

        child.terminate();

        assertThat(child.awaitExit()).isEqualTo(143);
        assertThat(child.lines()).contains("state CLOSED");
        assertThat(registry.instances("orders")).isEmpty();
    }

    @Test
    void exitingProcessDeregistersFirst() {
        ChildProcess child = closeLater(ChildProcess.start(ChildInstance.class, url, "orders", "o-1", "exit"));

        assertThat(child.awaitExit()).isEqualTo(3);

        assertThat(child.lines()).contains("state REGISTERED", "state DRAINING", "state CLOSED");
        assertThat(registry.instances("orders")).isEmpty();
    }

    @Test
    void exitFromWithinAListenerDoesNotHang() {
        ChildProcess child =
                closeLater(ChildProcess.start(ChildInstance.class, url, "orders", "o-1", "exit-when-superseded"));
        child.awaitReady();
        long startNanos = time.nanoTime();

        caller().register(instance("o-1")).awaitUp(AWAIT_TIMEOUT);

        assertThat(child.awaitExit()).isEqualTo(4);
        assertThat(elapsedSince(startNanos))
                .as("a close() that hangs ends after 23 s")
                .isLessThan(ofSeconds(20));
        assertThat(registry.instances("orders")).hasSize(1);
    }

    @Test
    void killedProcessIsGoneWithinItsLease() {
        Rollcall caller = caller();
        ChildProcess child = startChildAndLocalInstance(caller);
        DiscoveredService orders = caller.service("orders");

        child.kill();
        child.awaitExit();
        advanceToJustBeforeExpiry();
        assertThat(orders.instances()).hasSize(2);
        assertThat(failedCalls(caller)).isZero();

        clock.advance(SWEEP_INTERVAL);

        await().until(() -> orders.instances().size() == 1);
        assertThat(failedCalls(caller)).isZero();
        assertThat(orders.instances()).extracting(ServiceInstance::id).containsExactly("o-2");
    }

    @Test
    void suspendedProcessExpiresAndRegistersAgainByItself() {
        Rollcall caller = caller();
        ChildProcess child = startChildAndLocalInstance(caller);
        DiscoveredService orders = caller.service("orders");

        child.suspend();
        advanceToJustBeforeExpiry();
        clock.advance(SWEEP_INTERVAL);
        await().until(() -> orders.instances().size() == 1);
        assertThat(failedCalls(caller)).isZero();
        int heartbeats = heartbeats("o-1");
        child.resume();
        await().until(() -> orders.instances().size() == 2);

        assertThat(heartbeats("o-1") - heartbeats).isLessThanOrEqualTo(1);
        child.awaitLine("state LOST");
        assertThat(child.lines()).doesNotContain("state SUPERSEDED", "state CLOSED");
    }

    /** Starts {@code o-1} in a child process and {@code o-2} in this process. */
    private ChildProcess startChildAndLocalInstance(Rollcall caller) {
        caller.register(
                closeLater(HttpInstance.start("orders", "o-2")).instance().build());
        ChildProcess child = startChild("o-1");
        caller.service("orders").awaitInstances(2, AWAIT_TIMEOUT);
        return child;
    }

    /**
     * Advances the clock to just before the lease of {@code o-1} expires, while {@code o-2} keeps sending heartbeats.
     */
    private void advanceToJustBeforeExpiry() {
        clock.advance(TTL.minusNanos(1));
        int previousHeartbeats = heartbeats("o-2");
        await().until(() -> heartbeats("o-2") > previousHeartbeats + 1); // The first may have been in flight.
    }

    private int heartbeats(String id) {
        return registry.requests(RequestPattern.heartbeat("orders").instance(id))
                .size();
    }

    @Test
    void replacedProcessDoesNotAffectItsReplacement() {
        ChildProcess child = startChild("o-1");
        child.suspend();
        Rollcall other = caller();
        Registration replacement = other.register(instance("o-1"));
        replacement.awaitUp(AWAIT_TIMEOUT);
        List<String> views = new CopyOnWriteArrayList<>();
        DiscoveredService orders = other.service("orders");
        orders.awaitInstances(1, AWAIT_TIMEOUT);
        orders.onChange(change -> {
            if (!change.before().instances().isEmpty()) { // The event of the first lookup may still be on its way.
                views.add(change.toString());
            }
        });

        child.resume();
        child.awaitLine("state SUPERSEDED");
        child.terminate();
        child.awaitExit();

        assertThat(views).isEmpty();
        assertThat(replacement.isUp()).isTrue();
        assertThat(registry.instances("orders"))
                .singleElement()
                .extracting(instance -> instance.port())
                .isEqualTo(9);
    }

    @Test
    void thousandRegistrationsTakeEightThreads() {
        try (MockRegistry longTtlRegistry = MockRegistry.start();
                ChildProcess child = ChildProcess.start(
                        ManyInstancesMain.class, longTtlRegistry.uri().toString(), "1000")) {
            String threads = child.awaitLine("threads ");

            // The number of idle threads in OkHttp's shared pool depends on timing.
            assertThat(threads.split(", "))
                    .as(threads)
                    .filteredOn(name -> !name.contains("OkHttp TaskRunner"))
                    .hasSizeLessThanOrEqualTo(8);
            assertThat(child.awaitExit()).isZero();
        }
    }

    /** A busy machine cannot remove 1,000 instances in the 5 s that deregistration may take. */
    @Test
    void registrationsCloseConcurrently() {
        try (MockRegistry longTtlRegistry = MockRegistry.start();
                ChildProcess child = ChildProcess.start(
                        ManyInstancesMain.class, longTtlRegistry.uri().toString(), "100")) {
            String closeLine = child.awaitLine("closed ");

            Matcher matcher = Pattern.compile("closed (\\d+) \\{CLOSED=100}").matcher(closeLine);
            assertThat(matcher.matches()).as(closeLine).isTrue();
            // Closing the registrations one by one would take 100 drain delays of 1 s.
            assertThat(Long.parseLong(matcher.group(1))).isLessThan(AWAIT_TIMEOUT.toMillis());
            assertThat(longTtlRegistry.instances()).isEmpty();
            assertThat(child.awaitExit()).isZero();
        }
    }

    private static ServiceInstance instance(String id) {
        return ServiceInstance.named("orders").id(id).host("127.0.0.1").port(9).build();
    }

    private static String statuses(List<ServiceInstance> instances) {
        List<InstanceStatus> statuses =
                instances.stream().map(ServiceInstance::status).toList();
        return statuses.toString();
    }

    /** Makes 20 calls and returns the number of failures. A call to a suspended process needs a timeout to complete. */
    private static long failedCalls(Rollcall caller) {
        OkHttpClient client =
                caller.httpClient().newBuilder().callTimeout(AWAIT_TIMEOUT).build();
        return IntStream.range(0, 20).filter(i -> !succeeds(client)).count();
    }

    private static boolean succeeds(OkHttpClient client) {
        try (Response response = client.newCall(ORDERS).execute()) {
            return response.isSuccessful();
        } catch (IOException e) {
            return false;
        }
    }

    private Duration elapsedSince(long startNanos) {
        return Duration.ofNanos(time.nanoTime() - startNanos);
    }

    private ChildProcess startChild(String id) {
        return closeLater(ChildProcess.start(ChildInstance.class, url, "orders", id))
                .awaitReady();
    }

    private Rollcall caller() {
        return closeLater(
                Rollcall.builder().registry(url).drainDelay(Duration.ZERO).build());
    }

    private <T extends AutoCloseable> T closeLater(T closeable) {
        resources.add(closeable);
        return closeable;
    }
}
