package io.rollcall.testing;

import static io.rollcall.testing.process.TestTimeouts.AWAIT_TIMEOUT;
import static org.awaitility.Awaitility.await;

import io.rollcall.Rollcall;
import io.rollcall.RollcallBuilder;
import io.rollcall.registration.Registration;
import io.rollcall.registration.Registration.State;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import okhttp3.OkHttpClient;
import okhttp3.Request;
import okhttp3.Response;

/**
 * HTTP instances of one service, each registered by its own SDK, and a caller that makes up to 50 calls per second.
 * Used by tests in which the registry fails but no call may fail.
 */
public final class Fleet implements AutoCloseable {
    private static final Duration CALL_INTERVAL = Duration.ofMillis(20);

    private final String service;
    private final Supplier<RollcallBuilder> instanceBuilder;
    private final Supplier<RollcallBuilder> callerBuilder;
    private final int size;
    private final List<AutoCloseable> closeables = new ArrayList<>();
    private final List<Registration> registrations = new ArrayList<>();
    private final AtomicInteger calls = new AtomicInteger();
    private final AtomicInteger failures = new AtomicInteger();
    private final AtomicInteger minKnownInstances;
    private final AtomicInteger knownInstances = new AtomicInteger();

    /** Creates a fleet for the service "orders". */
    public Fleet(int size, Supplier<RollcallBuilder> instanceBuilder) {
        this("orders", size, instanceBuilder);
    }

    /** @param instanceBuilder supplies a builder that is configured for the registry */
    public Fleet(String service, int size, Supplier<RollcallBuilder> instanceBuilder) {
        this(service, size, instanceBuilder, instanceBuilder);
    }

    /**
     * Creates a fleet whose instances and caller reach the registry by different paths.
     *
     * @param instanceBuilder supplies the builder for each instance
     * @param callerBuilder supplies the builder for the caller
     */
    public Fleet(
            String service,
            int size,
            Supplier<RollcallBuilder> instanceBuilder,
            Supplier<RollcallBuilder> callerBuilder) {
        this.service = service;
        this.size = size;
        this.instanceBuilder = instanceBuilder;
        this.callerBuilder = callerBuilder;
        this.minKnownInstances = new AtomicInteger(size);
    }

    /** Returns the name of the service. */
    public String service() {
        return service;
    }

    /** Starts and returns instances without registering them. */
    public List<HttpInstance> serve() {
        List<HttpInstance> instances = IntStream.range(0, size)
                .mapToObj(i -> HttpInstance.start(service, "o-" + (registrations.size() + i)))
                .toList();
        closeables.addAll(instances);
        return instances;
    }

    /** Registers all instances. Each further call registers the same number of additional instances. */
    public void register() {
        for (HttpInstance instance : serve()) {
            Rollcall rollcall = instanceBuilder.get().build();
            closeables.add(rollcall);
            registrations.add(rollcall.register(instance.instance().build()));
        }
        registrations.forEach(registration -> registration.awaitUp(AWAIT_TIMEOUT));
    }

    /** Starts making calls continuously. */
    public void startCalls() {
        Rollcall caller = callerBuilder.get().build();
        closeables.add(caller);
        caller.service(service).awaitInstances(size, AWAIT_TIMEOUT);
        OkHttpClient http = caller.httpClient();
        Request request = new Request.Builder().url("http://" + service + "/").build();
        ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
        closeables.add(timer::shutdownNow);
        timer.scheduleWithFixedDelay(
                () -> {
                    calls.incrementAndGet();
                    try (Response response = http.newCall(request).execute()) {
                        if (!response.isSuccessful()) {
                            recordFailure(response.toString());
                        }
                    } catch (IOException | RuntimeException e) {
                        recordFailure(e.toString());
                    }
                    knownInstances.set(caller.service(service).instances().size());
                    minKnownInstances.accumulateAndGet(knownInstances.get(), Math::min);
                },
                0,
                CALL_INTERVAL.toMillis(),
                TimeUnit.MILLISECONDS);
    }

    private void recordFailure(String reason) {
        failures.incrementAndGet();
        System.out.println("Call " + calls() + " to " + service + " failed: " + reason);
    }

    /** Returns whether every SDK considers its instance registered. */
    public boolean isRegistered() {
        return registrations.stream().allMatch(registration -> registration.state() == State.REGISTERED);
    }

    /** Waits until {@code count} additional calls have completed. */
    public void awaitCalls(int count) {
        int initialCalls = calls();
        await().atMost(AWAIT_TIMEOUT).until(() -> calls() > initialCalls + count);
    }

    /** Returns the number of instances that the caller currently knows. */
    public int knownInstances() {
        return knownInstances.get();
    }

    /** Returns the number of calls so far. */
    public int calls() {
        return calls.get();
    }

    /** Returns the number of failed calls. */
    public int failedCalls() {
        return failures.get();
    }

    /** Returns the lowest number of instances that the caller has known. */
    public int minKnownInstances() {
        return minKnownInstances.get();
    }

    @Override
    public void close() throws Exception {
        for (int i = closeables.size() - 1; i >= 0; i--) {
            closeables.get(i).close();
        }
    }
}
