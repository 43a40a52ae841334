package io.rollcall.benchmarks.soak;

import io.rollcall.benchmarks.machine.Delay;
import io.rollcall.loadbalancer.strategy.Strategies;
import io.rollcall.mock.MockRegistry;
import io.rollcall.random.Randomness;
import io.rollcall.time.TimeSource;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * Runs 50 instances on 10 hosts, 20 callers and one registry under random faults. Some callers use a relay. In each
 * round, a few faults start and stop. The registry and all callers must then agree on the live instances.
 *
 * <p>The callers make HTTP/1.1 and HTTP/2 calls during the whole test, and 10% of the calls are POSTs. Hosts close idle
 * connections, and some request bodies throw exceptions. Half of the callers use a WebAssembly strategy. The test
 * repeatedly replaces that strategy's module, sometimes with a broken module.
 *
 * <p>The test checks these invariants:
 *
 * <ul>
 *   <li>If a caller knows a healthy instance, its calls succeed. The only exception is an instance that crashes during
 *       the response.
 *   <li>No POST is processed twice. The caller knows the outcome of every POST, unless the connection broke.
 *   <li>After a caller has learned that an instance was removed, the caller sends no more calls to that instance.
 *   <li>One heartbeat after the last fault, the registry lists exactly the live instances, without duplicates.
 *   <li>Shortly after the registry has recovered, every caller also knows exactly the live instances.
 *   <li>The thread count and the heap do not grow.
 * </ul>
 *
 * <p>This class is not thread-safe.
 */
final class Soak {
    private static final int FAULTS_PER_ROUND = 4;
    private static final Duration POLL_INTERVAL = Duration.ofMillis(20);
    private static final Duration SHUTDOWN_TIMEOUT = Duration.ofSeconds(20);
    /** OkHttp's idle threads exit after 1 minute, so the thread count grows during the first rounds. */
    private static final Duration WARM_UP = Duration.ofSeconds(90);

    private final long seed;
    private final Duration duration;
    private final Consumer<String> out;
    private final TimeSource time = TimeSource.system();
    private final Violations violations;
    private final SoakCounts counts = new SoakCounts();
    private final Map<String, Integer> faultCounts = new TreeMap<>();
    private final List<ResourceLevel> levels = new ArrayList<>();
    private long maxConvergenceNanos;
    private long closedIdleConnections;

    Soak(long seed, Duration duration, Consumer<String> out) {
        this.seed = seed;
        this.duration = duration;
        this.out = out;
        this.violations = new Violations(time, out);
    }

    SoakReport run() throws InterruptedException {
        long start = time.nanoTime();
        ExecutorService executor = Executors.newCachedThreadPool(task -> newDaemonThread(task, "soak-work"));
        ScheduledExecutorService callScheduler =
                Executors.newScheduledThreadPool(SoakConfig.CALLERS + 1, task -> newDaemonThread(task, "soak-call"));
        List<SoakCaller> callers = new ArrayList<>();
        Orders orders = new Orders(violations);
        try (SwappedModule module = new SwappedModule();
                MockRegistry registry = startRegistry();
                Site site = new Site(registry.uri());
                SoakFleet fleet = new SoakFleet(registry, orders, time)) {
            hostNames().forEach(fleet::addHost);
            IntStream.range(0, SoakConfig.CALLERS)
                    .forEach(i -> callers.add(new SoakCaller(
                            "caller " + i,
                            i % 2 == 0,
                            i % SoakConfig.RELAY_CALLER_ONE_IN == 0 ? site.uri() : registry.uri(),
                            seed + i,
                            fleet,
                            i % 4 < 2 ? module.strategy() : Strategies.leastRequest(),
                            violations,
                            counts,
                            time)));
            callers.forEach(SoakCaller::awaitAllInstances);
            List<ScheduledFuture<?>> calls = new ArrayList<>();
            callers.forEach(caller -> calls.add(caller.start(callScheduler)));
            calls.add(callScheduler.scheduleWithFixedDelay(
                    fleet::closeIdleConnections, 0, POLL_INTERVAL.toNanos(), TimeUnit.NANOSECONDS));
            Randomness random = Randomness.seeded(seed);
            runRounds(
                    new Faults(registry, site, fleet, callers, module, random, executor),
                    fleet,
                    callers,
                    module,
                    random);
            closedIdleConnections = fleet.closedIdleConnections();
            calls.forEach(call -> call.cancel(false));
            callScheduler.shutdown();
            callScheduler.awaitTermination(SHUTDOWN_TIMEOUT.toSeconds(), TimeUnit.SECONDS);
            callers.parallelStream().forEach(SoakCaller::close);
        }
        executor.shutdown();
        checkLeaks();
        return createReport(callers, (time.nanoTime() - start) / 1e9);
    }

    private static Thread newDaemonThread(Runnable task, String name) {
        Thread thread = new Thread(task, name);
        thread.setDaemon(true);
        return thread;
    }

    private static MockRegistry startRegistry() {
        return MockRegistry.builder()
                .refreshCallers(false)
                .ttl(SoakConfig.TTL)
                .heartbeat(SoakConfig.HEARTBEAT_INTERVAL)
                .sweepInterval(SoakConfig.SWEEP_INTERVAL)
                .start();
    }

    private static List<String> hostNames() {
        return IntStream.range(0, SoakConfig.HOSTS).mapToObj(i -> "h" + i).toList();
    }

    private void runRounds(
            Faults faults, SoakFleet fleet, List<SoakCaller> callers, SwappedModule module, Randomness random)
            throws InterruptedException {
        long startNanos = time.nanoTime();
        int round = 0;
        do {
            round++;
            fleet.releaseHalfOpenConnections();
            faults.startRound(hostNames());
            Timetable timetable = new Timetable();
            List<String> faultNames = new ArrayList<>();
            for (int kind : drawKinds(faults.kindCount(), round, random)) {
                Fault fault = faults.draw(kind);
                faultNames.add(fault.toString().strip());
                faultCounts.merge(fault.kind().replace(":", ""), 1, Integer::sum);
                timetable.add(fault, random);
            }
            timetable.run();
            checkConvergence(fleet, callers, faultNames);
            if (!awaitCondition(
                    time.nanoTime(),
                    SoakConfig.RELOAD_TIMEOUT,
                    () -> module.strategy().failure() == null)) {
                violations.add("the WebAssembly module is not in use after " + faultNames + ": "
                        + module.strategy().failure());
            }
            if (time.nanoTime() - startNanos < WARM_UP.toNanos()) {
                levels.clear();
            }
            levels.add(ResourceLevel.now());
            out.accept("round " + round + ": " + String.join(", ", faultNames) + "; " + counts.calls + " calls so far, "
                    + counts.failed + " failed");
        } while (time.nanoTime() - startNanos < duration.toNanos());
    }

    /** Returns a few distinct kinds of fault for one round. Over successive rounds, every kind is used. */
    private static Set<Integer> drawKinds(int kindCount, int round, Randomness random) {
        Set<Integer> kinds = new TreeSet<>();
        kinds.add(round % kindCount);
        while (kinds.size() < FAULTS_PER_ROUND) {
            kinds.add(random.nextInt(kindCount));
        }
        return kinds;
    }

    /** Checks that the registry and all callers converge in time after the faults have stopped. */
    private void checkConvergence(SoakFleet fleet, List<SoakCaller> callers, List<String> faultNames)
            throws InterruptedException {
        long healedNanos = time.nanoTime();
        for (String service : SoakConfig.SERVICES) {
            boolean converged = awaitCondition(
                    healedNanos,
                    SoakConfig.REGISTRY_RECOVERY_TIMEOUT,
                    () -> fleet.registeredInstances(service).equals(fleet.expectedInstances(service)));
            if (!converged) {
                violations.add("the registry does not list the live instances of " + service + " after " + faultNames
                        + ": "
                        + describeDifference(fleet.registeredInstances(service), fleet.expectedInstances(service)));
            }
        }
        for (SoakCaller caller : callers) {
            for (String service : SoakConfig.SERVICES) {
                Duration timeout = SoakConfig.REGISTRY_RECOVERY_TIMEOUT.plus(SoakConfig.CALLER_RECOVERY_TIMEOUT);
                if (!awaitCondition(
                        healedNanos,
                        timeout,
                        () -> caller.discoveredInstances(service).equals(fleet.expectedInstances(service)))) {
                    violations.add(
                            "a caller does not see the live instances of " + service + " after " + faultNames + ": "
                                    + describeDifference(
                                            caller.discoveredInstances(service), fleet.expectedInstances(service)));
                }
            }
        }
        maxConvergenceNanos = Math.max(maxConvergenceNanos, time.nanoTime() - healedNanos);
    }

    private boolean awaitCondition(long startNanos, Duration timeout, BooleanSupplier condition)
            throws InterruptedException {
        while (!condition.getAsBoolean()) {
            if (time.nanoTime() - startNanos > timeout.toNanos()) {
                return false;
            }
            Delay.sleep(POLL_INTERVAL);
        }
        return true;
    }

    private static String describeDifference(Set<String> actual, Set<String> expected) {
        List<String> missing =
                expected.stream().filter(e -> !actual.contains(e)).toList();
        List<String> unexpected =
                actual.stream().filter(s -> !expected.contains(s)).toList();
        return "missing " + missing + ", unexpected " + unexpected;
    }

    private void checkLeaks() throws InterruptedException {
        if (!awaitCondition(
                time.nanoTime(), SHUTDOWN_TIMEOUT, () -> rollcallThreadNames().isEmpty())) {
            violations.add("threads are still running after everything was closed: " + rollcallThreadNames());
        }
        ResourceLevel initialLevel = initialLevel();
        ResourceLevel finalLevel = finalLevel();
        if (finalLevel.hasGrownSince(initialLevel)) {
            violations.add("the thread count or heap size has grown from " + initialLevel + " to " + finalLevel);
        }
    }

    /** Returns the minimum resource usage in the first third of the rounds. */
    private ResourceLevel initialLevel() {
        return ResourceLevel.lowest(levels.subList(0, (levels.size() + 2) / 3));
    }

    /** Returns the minimum resource usage in the last third of the rounds. */
    private ResourceLevel finalLevel() {
        return ResourceLevel.lowest(levels.subList(levels.size() * 2 / 3, levels.size()));
    }

    private static List<String> rollcallThreadNames() {
        return Thread.getAllStackTraces().keySet().stream()
                .map(Thread::getName)
                .filter(name -> name.startsWith("rollcall-"))
                .sorted()
                .toList();
    }

    private SoakReport createReport(List<SoakCaller> callers, double seconds) {
        ResourceLevel initialLevel = initialLevel();
        ResourceLevel finalLevel = finalLevel();
        return new SoakReport(
                seed,
                seconds,
                SoakConfig.HOSTS * SoakConfig.SERVICES.size(),
                callers.size(),
                counts,
                faultCounts.values().stream().mapToInt(Integer::intValue).sum(),
                faultCounts,
                closedIdleConnections,
                TimeUnit.NANOSECONDS.toMillis(maxConvergenceNanos),
                List.of(initialLevel.threads(), finalLevel.threads()),
                List.of(initialLevel.heapMegabytes(), finalLevel.heapMegabytes()),
                violations.count(),
                violations.messages());
    }
}
