package io.rollcall.spring.invariants;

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
    private static final Duration SOON = Duration.ofSeconds(60);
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
            Future<?> faults = disturb(client);
            CompletableFuture<?> done = start(client, count, CALLERS);
            try {
                awaitCompletion(done);
            } finally {
                faults.cancel(false);
            }
            awaitReleased(client);
            awaitSuccess(client);
        }
    }

    /** Closes Rollcall while all clients make calls. */
    void closeDuringCalls(int count) {
        List<CompletableFuture<?>> running = new ArrayList<>();
        for (Client client : apps.clients()) {
            services.get(client).setPolicy(policy(random));
            running.add(start(client, count, 2));
        }
        CompletableFuture.anyOf(running.toArray(CompletableFuture[]::new))
                .completeOnTimeout(null, 50 + random.nextInt(100), TimeUnit.MILLISECONDS)
                .join();
        apps.clients().stream().map(Client::rollcall).distinct().forEach(Rollcall::close);
        running.forEach(this::awaitCompletion);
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
        Map<String, List<StressedCall>> found = new TreeMap<>();
        for (StressedCall call : calls) {
            call.violation(fleet(call.client()))
                    .ifPresent(what -> found.computeIfAbsent(call.client() + ": " + what, first -> new ArrayList<>())
                            .add(call));
        }
        return found.entrySet().stream()
                .map(entry -> {
                    StressedCall example = entry.getValue().get(0);
                    return "%s (%d calls), for example %s"
                            .formatted(
                                    entry.getKey(), entry.getValue().size(), example.describe(fleet(example.client())));
                })
                .collect(Collectors.joining("\n"));
    }

    private CompletableFuture<?> start(Client client, int count, int threads) {
        Queue<StressedCall> waiting = new ConcurrentLinkedQueue<>();
        for (int i = 0; i < count; i++) {
            StressedCall call = new StressedCall(client, services.get(client).name(), calls.size(), random);
            calls.add(call);
            waiting.add(call);
        }
        CompletableFuture<?>[] all = new CompletableFuture<?>[threads];
        for (int i = 0; i < threads; i++) {
            all[i] = CompletableFuture.runAsync(
                    () -> {
                        for (StressedCall call = waiting.poll(); call != null; call = waiting.poll()) {
                            call.run(timer);
                        }
                    },
                    callers);
        }
        return CompletableFuture.allOf(all);
    }

    /** Waits for as long as calls keep completing, so that a slow machine does not look like a call that hangs. */
    private void awaitCompletion(CompletableFuture<?> done) {
        List<StressedCall> before = List.of();
        while (!done.thenApply(all -> true)
                .completeOnTimeout(false, SOON.toSeconds() / 2, TimeUnit.SECONDS)
                .join()) {
            List<StressedCall> running =
                    calls.stream().filter(StressedCall::isRunning).toList();
            assertThat(running)
                    .filteredOn(before::contains)
                    .map(call -> call.client() + ": " + call.describe(fleet(call.client())))
                    .as("calls that never complete")
                    .isEmpty();
            before = running;
        }
    }

    /** Keeps changing the policy and disturbing the network. */
    private Future<?> disturb(Client client) {
        Random faults = new Random(random.nextLong());
        return timer.scheduleWithFixedDelay(
                () -> {
                    services.get(client).setPolicy(policy(faults));
                    fleet(client).disturb(faults);
                },
                0,
                25,
                TimeUnit.MILLISECONDS);
    }

    private static ServicePolicy policy(Random random) {
        Duration hedge = StressedCall.sometimes(3, random);
        return ServicePolicy.builder()
                .timeout(StressedCall.sometimes(3, random))
                .attemptTimeout(StressedCall.sometimes(3, random))
                .hedging(hedge == null ? Hedging.disabled() : Hedging.after(hedge))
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

    static void eventually(String what, ThrowingRunnable assertion) {
        await(what)
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(20))
                .atMost(SOON)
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
        // On JDK 17, the JDK's client cannot be closed. A connection that it still holds keeps this round reachable.
        calls.clear();
    }
}
