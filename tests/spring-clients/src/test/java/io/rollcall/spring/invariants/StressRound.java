package io.rollcall.spring.invariants;

import static io.rollcall.testing.process.TestTimeouts.AWAIT_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.DiscoveredService;
import io.rollcall.Rollcall;
import io.rollcall.event.BulkheadCreatedEvent;
import io.rollcall.event.InstrumentationListener;
import io.rollcall.loadbalancer.policy.Hedging;
import io.rollcall.loadbalancer.policy.ServicePolicy;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.awaitility.core.ThrowingRunnable;

/** The applications and calls of one seed. Each client calls a service of its own, so that a leak names its client. */
final class StressRound implements AutoCloseable {
    private static final int CALLERS = 6;
    private static final int MAX_CLIENTS = 30;

    private final Random random;
    private final FaultyFleet builtInFleet;
    private final FaultyFleet otherFleet;
    private final Applications apps;
    private final Map<Client, DiscoveredService> services = new HashMap<>();
    private final Queue<BulkheadCreatedEvent> bulkheads = new ConcurrentLinkedQueue<>();
    private final List<StressedCall> calls = new ArrayList<>();
    private final ExecutorService callers = Executors.newCachedThreadPool();
    private final ScheduledExecutorService timer = Executors.newScheduledThreadPool(2);

    /** The built-in clients have a fleet of their own, because closing Rollcall closes only their connections. */
    StressRound(long seed, FaultyFleet builtInFleet, FaultyFleet otherFleet) {
        this.random = new Random(seed);
        this.builtInFleet = builtInFleet;
        this.otherFleet = otherFleet;
        List<String> entries = new ArrayList<>();
        for (int i = 0; i < MAX_CLIENTS; i++) {
            entries.add("built-in-" + i + "=" + builtInFleet.addresses());
            entries.add("other-" + i + "=" + otherFleet.addresses());
        }
        this.apps = new Applications("static:" + String.join(";", entries), new InstrumentationListener() {
            @Override
            public void onBulkheadCreated(BulkheadCreatedEvent event) {
                bulkheads.add(event);
            }
        });
        for (Client client : apps.clients()) {
            String name = (client.family().isBuiltIn() ? "built-in-" : "other-") + services.size();
            services.put(client, client.rollcall().service(name));
        }
    }

    /** Stresses one client after the other. Afterwards, each client must have released everything, and still work. */
    void stressEachClient(int count) {
        for (Client client : apps.clients()) {
            if (!client.name().contains(System.getProperty("rollcall.stress.client", ""))) {
                continue;
            }
            awaitSuccess(client);
            Future<?> faults = startFaults(client);
            CompletableFuture<?> completion = startCalls(client, count, CALLERS);
            try {
                awaitCompletion(completion);
            } finally {
                faults.cancel(false);
            }
            awaitReleased(client);
            awaitSuccess(client);
        }
    }

    /** Closes Rollcall while all clients make calls. */
    void closeDuringCalls(int count) {
        List<CompletableFuture<?>> runningCalls = new ArrayList<>();
        for (Client client : apps.clients()) {
            services.get(client).setPolicy(randomPolicy(random));
            runningCalls.add(startCalls(client, count, 2));
        }
        CompletableFuture.anyOf(runningCalls.toArray(CompletableFuture[]::new))
                .completeOnTimeout(null, 50 + random.nextInt(100), TimeUnit.MILLISECONDS)
                .join();
        apps.clients().stream().map(Client::rollcall).distinct().forEach(Rollcall::close);
        runningCalls.forEach(this::awaitCompletion);
        eventually("permits after close()", this::assertNoPermits);
        eventually(
                "connections after close()",
                () -> assertThat(builtInFleet.connections()).isZero());
    }

    /** Returns an example and the number of calls for each violated invariant and client. */
    String violations() {
        eventually(
                "the instances",
                () -> assertThat(builtInFleet.isIdle() && otherFleet.isIdle()).isTrue());
        Map<String, List<StressedCall>> callsByViolation = new TreeMap<>();
        for (StressedCall call : calls) {
            call.findViolation(fleet(call.client()))
                    .ifPresent(description -> callsByViolation
                            .computeIfAbsent(call.client() + ": " + description, key -> new ArrayList<>())
                            .add(call));
        }
        return callsByViolation.entrySet().stream()
                .map(entry -> {
                    StressedCall example = entry.getValue().get(0);
                    return "%s (%d calls), for example %s"
                            .formatted(
                                    entry.getKey(), entry.getValue().size(), example.describe(fleet(example.client())));
                })
                .collect(Collectors.joining("\n"));
    }

    private CompletableFuture<?> startCalls(Client client, int count, int threads) {
        Queue<StressedCall> pendingCalls = new ConcurrentLinkedQueue<>();
        for (int i = 0; i < count; i++) {
            StressedCall call = new StressedCall(client, services.get(client).name(), calls.size(), random);
            calls.add(call);
            pendingCalls.add(call);
        }
        CompletableFuture<?>[] workers = new CompletableFuture<?>[threads];
        for (int i = 0; i < threads; i++) {
            workers[i] = CompletableFuture.runAsync(
                    () -> {
                        for (StressedCall call = pendingCalls.poll(); call != null; call = pendingCalls.poll()) {
                            call.run(timer);
                        }
                    },
                    callers);
        }
        return CompletableFuture.allOf(workers);
    }

    /** Waits for as long as calls keep completing, so that a slow machine does not look like a call that hangs. */
    private void awaitCompletion(CompletableFuture<?> completion) {
        List<StressedCall> previousCalls = List.of();
        while (!completion
                .thenApply(ignored -> true)
                .completeOnTimeout(false, AWAIT_TIMEOUT.toSeconds() / 2, TimeUnit.SECONDS)
                .join()) {
            List<StressedCall> runningCalls =
                    calls.stream().filter(StressedCall::isRunning).toList();
            assertThat(runningCalls)
                    .filteredOn(previousCalls::contains)
                    .map(call -> call.client() + ": " + call.describe(fleet(call.client())))
                    .as("calls that never complete")
                    .isEmpty();
            previousCalls = runningCalls;
        }
    }

    /** Keeps changing the policy and disturbing the network. */
    private Future<?> startFaults(Client client) {
        Random faults = new Random(random.nextLong());
        return timer.scheduleWithFixedDelay(
                () -> {
                    services.get(client).setPolicy(randomPolicy(faults));
                    fleet(client).injectFault(faults);
                },
                0,
                25,
                TimeUnit.MILLISECONDS);
    }

    private static ServicePolicy randomPolicy(Random random) {
        Duration hedgeDelay = StressedCall.randomDelayOrNull(3, random);
        return ServicePolicy.builder()
                .timeout(StressedCall.randomDelayOrNull(3, random))
                .attemptTimeout(StressedCall.randomDelayOrNull(3, random))
                .hedging(hedgeDelay == null ? Hedging.disabled() : Hedging.after(hedgeDelay))
                .bulkhead(b ->
                        b.maxConcurrentCalls(3 + random.nextInt(CALLERS)).maxQueuedCalls(2 + random.nextInt(CALLERS)))
                .retry(retry -> retry.minPerSecond(1_000))
                .build();
    }

    /** A pool may still hold connections that were reset, so the first calls can fail. */
    private void awaitSuccess(Client client) {
        eventually(client + " works without faults", () -> {
            fleet(client).heal();
            services.get(client).setPolicy(ServicePolicy.defaults());
            StressedCall call = new StressedCall(client, services.get(client).name(), -1, new Random(0));
            call.run(timer);
            assertThat(call.succeeded()).as(() -> call.describe(fleet(client))).isTrue();
        });
    }

    private void awaitReleased(Client client) {
        eventually(client + " releases everything", () -> {
            assertThat(services.get(client).explain().toString()).doesNotContainPattern("[1-9]\\d* in flight");
            assertNoPermits();
            assertThat(apps.libraries.connectionsInUse())
                    .allSatisfy((library, connections) ->
                            assertThat(connections).as(library).isZero());
        });
    }

    private void assertNoPermits() {
        assertThat(bulkheads)
                .filteredOn(bulkhead -> bulkhead.runningCalls().getAsInt() != 0
                        || bulkhead.queuedCalls().getAsInt() != 0)
                .isEmpty();
    }

    static void eventually(String description, ThrowingRunnable assertion) {
        await(description)
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(20))
                .atMost(AWAIT_TIMEOUT)
                .untilAsserted(assertion);
    }

    private FaultyFleet fleet(Client client) {
        return client.family().isBuiltIn() ? builtInFleet : otherFleet;
    }

    @Override
    public void close() throws IOException {
        timer.shutdownNow();
        callers.shutdownNow();
        apps.close();
        calls.clear(); // A library can keep this round reachable, and several rounds' calls do not fit into the heap.
    }
}
