package io.rollcall.concurrency;

import io.rollcall.DiscoveredService;
import io.rollcall.Rollcall;
import io.rollcall.call.CallRequest;
import io.rollcall.event.InstrumentationListener;
import io.rollcall.event.ServiceWatchedEvent;
import io.rollcall.loadbalancer.policy.ServicePolicy;
import io.rollcall.random.Randomness;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * A whole Rollcall with its real executors, used through the public API. Fray reports an endless wait as a deadlock.
 */
final class RollcallScenarios {
    static final List<Scenario> ALL = List.of(
            new Scenario("rollcall.closeDuringLookup", world -> new RollcallScenarios(world).closeDuringLookup()),
            new Scenario("rollcall.closeDuringCalls", world -> new RollcallScenarios(world).closeDuringCalls()),
            new Scenario("rollcall.closeDuringBackoff", world -> new RollcallScenarios(world).closeDuringBackoff()));

    private static final ServicePolicy POLICY = ServicePolicy.builder()
            .attemptTimeout(Duration.ofHours(1))
            .bulkhead(limits -> limits.maxConcurrentCalls(1))
            .build();

    private final World world;
    private final MemoryRegistry registry;
    private final Rollcall rollcall;
    private Runnable onServiceWatched = () -> {};

    private RollcallScenarios(World world) {
        this.world = world;
        registry = new MemoryRegistry(world, 0);
        rollcall = Rollcall.builder()
                .registry("memory://latest")
                .clock(world)
                .randomness(Randomness.seeded(1))
                .closeOnShutdown(false)
                .drainDelay(Duration.ZERO)
                .outgoingCallsTimeout(Duration.ZERO)
                .listener(new InstrumentationListener() {
                    @Override
                    public void onServiceWatched(ServiceWatchedEvent event) {
                        onServiceWatched.run();
                    }
                })
                .build();
    }

    void closeDuringLookup() {
        CompletableFuture<Void> started = new CompletableFuture<>();
        onServiceWatched = () -> {
            started.complete(null);
            world.delayThread();
        };
        world.race(() -> awaitResult(() -> rollcall.service(Users.NAME).ready()), () -> {
            started.join();
            rollcall.close();
        });
    }

    void closeDuringCalls() {
        registry.push(2);
        DiscoveredService users = lookUp();
        users.setPolicy(POLICY);
        List<CompletableFuture<?>> requests = new ArrayList<>();
        Runnable call = () -> awaitResult(() -> users.callAsync(CallRequest.idempotent("GET"), attempt -> {
            CompletableFuture<String> pendingRequest = new CompletableFuture<>();
            requests.add(pendingRequest);
            return pendingRequest;
        }));
        world.race(call, call, rollcall::close);
        List.copyOf(requests).forEach(request -> awaitResult(() -> request));
    }

    void closeDuringBackoff() {
        registry.push(2);
        DiscoveredService users = lookUp();
        try {
            users.call(CallRequest.idempotent("GET"), attempt -> {
                world.start(rollcall::close);
                attempt.responded(502);
                return "failed";
            });
        } catch (IOException closed) {
            // The call may fail, but must not hang.
        }
        world.awaitThreads();
    }

    private DiscoveredService lookUp() {
        DiscoveredService users = rollcall.service(Users.NAME);
        users.instances();
        return users;
    }

    private static void awaitResult(Supplier<CompletionStage<?>> operation) {
        try {
            operation.get().toCompletableFuture().exceptionally(failure -> null).join();
        } catch (IllegalStateException closed) {
            // A closed Rollcall rejects new lookups.
        }
    }
}
