package io.rollcall.testing;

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
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final Duration BETWEEN_CALLS = Duration.ofMillis(20);

    private final String service;
    private final Supplier<RollcallBuilder> connected;
    private final Supplier<RollcallBuilder> caller;
    private final int size;
    private final List<AutoCloseable> open = new ArrayList<>();
    private final List<Registration> registrations = new ArrayList<>();
    private final AtomicInteger calls = new AtomicInteger();
    private final AtomicInteger failed = new AtomicInteger();
    private final AtomicInteger fewest;
    private final AtomicInteger known = new AtomicInteger();

    /** Creates a fleet for the service "orders". */
    public Fleet(int size, Supplier<RollcallBuilder> connected) {
        this("orders", size, connected);
    }

    /** @param connected supplies a builder that is configured for the registry */
    public Fleet(String service, int size, Supplier<RollcallBuilder> connected) {
        this(service, size, connected, connected);
    }

    /**
     * Creates a fleet whose instances and caller reach the registry by different paths.
     *
     * @param connected supplies the builder for each instance
     * @param caller supplies the builder for the caller
     */
    public Fleet(String service, int size, Supplier<RollcallBuilder> connected, Supplier<RollcallBuilder> caller) {
        this.service = service;
        this.size = size;
        this.connected = connected;
        this.caller = caller;
        this.fewest = new AtomicInteger(size);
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
        open.addAll(instances);
        return instances;
    }

    /** Registers all instances. Each further call registers the same number of additional instances. */
    public void register() {
        for (HttpInstance instance : serve()) {
            Rollcall rollcall = connected.get().build();
            open.add(rollcall);
            registrations.add(rollcall.register(instance.instance().build()));
        }
        registrations.forEach(registration -> registration.awaitUp(TIMEOUT));
    }

    /** Starts making calls continuously. */
    public void keepCalling() {
        Rollcall calling = caller.get().build();
        open.add(calling);
        calling.service(service).awaitInstances(size, TIMEOUT);
        OkHttpClient http = calling.httpClient();
        Request request = new Request.Builder().url("http://" + service + "/").build();
        ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
        open.add(timer::shutdownNow);
        timer.scheduleWithFixedDelay(
                () -> {
                    calls.incrementAndGet();
                    try (Response response = http.newCall(request).execute()) {
                        failed.addAndGet(response.isSuccessful() ? 0 : 1);
                    } catch (IOException | RuntimeException e) {
                        failed.incrementAndGet();
                    }
                    known.set(calling.service(service).instances().size());
                    fewest.accumulateAndGet(known.get(), Math::min);
                },
                0,
                BETWEEN_CALLS.toMillis(),
                TimeUnit.MILLISECONDS);
    }

    /** Returns whether every SDK considers its instance registered. */
    public boolean isRegistered() {
        return registrations.stream().allMatch(one -> one.state() == State.REGISTERED);
    }

    /** Waits until {@code more} additional calls have completed. */
    public void awaitCalls(int more) {
        int before = calls();
        await().atMost(TIMEOUT).until(() -> calls() > before + more);
    }

    /** Returns the number of instances that the caller currently knows. */
    public int known() {
        return known.get();
    }

    /** Returns the number of calls so far. */
    public int calls() {
        return calls.get();
    }

    /** Returns the number of failed calls. */
    public int failed() {
        return failed.get();
    }

    /** Returns the lowest number of instances that the caller has known. */
    public int fewestKnown() {
        return fewest.get();
    }

    @Override
    public void close() throws Exception {
        for (int i = open.size() - 1; i >= 0; i--) {
            open.get(i).close();
        }
    }
}
