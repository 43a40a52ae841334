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
    private static final Duration END = Duration.ofSeconds(20);
    /** OkHttp's idle threads exit after 1 minute, so the thread count grows during the first rounds. */
    private static final Duration WARM_UP = Duration.ofSeconds(90);

    private final long seed;
    private final Duration length;
    private final Consumer<String> out;
    private final TimeSource time = TimeSource.system();
    private final Violations violations;
    private final SoakCounts counts = new SoakCounts();
    private final Map<String, Integer> faultsMade = new TreeMap<>();
    private final List<ResourceLevel> levels = new ArrayList<>();
    private long settledNanos;
    private long idleClosed;

    Soak(long seed, Duration length, Consumer<String> out) {
        this.seed = seed;
        this.length = length;
        this.out = out;
        this.violations = new Violations(time, out);
    }

    SoakReport run() throws InterruptedException {
        long start = time.nanoTime();
        ExecutorService threads = Executors.newCachedThreadPool(task -> daemon(task, "soak-work"));
        ScheduledExecutorService calling =
                Executors.newScheduledThreadPool(SoakConfig.CALLERS + 1, task -> daemon(task, "soak-call"));
        List<SoakCaller> callers = new ArrayList<>();
        Orders orders = new Orders(violations);
        try (SwappedModule module = new SwappedModule();
                MockRegistry registry = registry();
                Site site = new Site(registry.uri());
                SoakFleet fleet = new SoakFleet(registry, orders, time)) {
            hosts().forEach(fleet::join);
            IntStream.range(0, SoakConfig.CALLERS)
                    .forEach(i -> callers.add(new SoakCaller(
                            "caller " + i,
                            i % 2 == 0,
                            i % SoakConfig.IN_SITE == 0 ? site.uri() : registry.uri(),
                            seed + i,
                            fleet,
                            i % 4 < 2 ? module.strategy() : Strategies.leastRequest(),
                            violations,
                            counts,
                            time)));
            callers.forEach(SoakCaller::awaitAll);
            List<ScheduledFuture<?>> calls = new ArrayList<>();
            callers.forEach(caller -> calls.add(caller.start(calling)));
            calls.add(
                    calling.scheduleWithFixedDelay(fleet::closeIdle, 0, POLL_INTERVAL.toNanos(), TimeUnit.NANOSECONDS));
            Randomness random = Randomness.seeded(seed);
            rounds(new Faults(registry, site, fleet, callers, module, random, threads), fleet, callers, module, random);
            idleClosed = fleet.idleClosed();
            calls.forEach(call -> call.cancel(false));
            calling.shutdown();
            calling.awaitTermination(END.toSeconds(), TimeUnit.SECONDS);
            callers.parallelStream().forEach(SoakCaller::close);
        }
        threads.shutdown();
        checkThreads();
        return report(callers, (time.nanoTime() - start) / 1e9);
    }

    private static Thread daemon(Runnable task, String name) {
        Thread thread = new Thread(task, name);
        thread.setDaemon(true);
        return thread;
    }

    private static MockRegistry registry() {
        return MockRegistry.builder()
                .refreshCallers(false)
                .ttl(SoakConfig.TTL)
                .heartbeat(SoakConfig.HEARTBEAT)
                .sweepInterval(SoakConfig.SWEEP)
                .start();
    }

    private static List<String> hosts() {
        return IntStream.range(0, SoakConfig.HOSTS).mapToObj(i -> "h" + i).toList();
    }

    private void rounds(
            Faults faults, SoakFleet fleet, List<SoakCaller> callers, SwappedModule module, Randomness random)
            throws InterruptedException {
        long begin = time.nanoTime();
        int round = 0;
        do {
            round++;
            faults.newRound(hosts());
            Timetable timetable = new Timetable();
            List<String> drawn = new ArrayList<>();
            for (int kind : kinds(faults.kinds(), round, random)) {
                Fault fault = faults.draw(kind);
                drawn.add(fault.toString().strip());
                faultsMade.merge(fault.kind().replace(":", ""), 1, Integer::sum);
                timetable.add(fault, random);
            }
            timetable.run();
            settle(fleet, callers, drawn);
            if (!within(
                    time.nanoTime(),
                    SoakConfig.RELOADED,
                    () -> module.strategy().failure() == null)) {
                violations.add("the WebAssembly module is not in use after " + drawn + ": "
                        + module.strategy().failure());
            }
            if (time.nanoTime() - begin < WARM_UP.toNanos()) {
                levels.clear();
            }
            levels.add(ResourceLevel.now());
            out.accept("round " + round + ": " + String.join(", ", drawn) + "; " + counts.calls + " calls so far, "
                    + counts.failed + " failed");
        } while (time.nanoTime() - begin < length.toNanos());
    }

    /** Returns a few distinct kinds of fault for one round. Over successive rounds, every kind is used. */
    private static Set<Integer> kinds(int all, int round, Randomness random) {
        Set<Integer> kinds = new TreeSet<>();
        kinds.add(round % all);
        while (kinds.size() < FAULTS_PER_ROUND) {
            kinds.add(random.nextInt(all));
        }
        return kinds;
    }

    /** Checks that the registry and all callers converge in time after the faults have stopped. */
    private void settle(SoakFleet fleet, List<SoakCaller> callers, List<String> after) throws InterruptedException {
        long healed = time.nanoTime();
        for (String service : SoakConfig.SERVICES) {
            boolean held = within(
                    healed, SoakConfig.HEALED, () -> fleet.registered(service).equals(fleet.expected(service)));
            if (!held) {
                violations.add("the registry does not list the live instances of " + service + " after " + after + ": "
                        + difference(fleet.registered(service), fleet.expected(service)));
            }
        }
        for (SoakCaller caller : callers) {
            for (String service : SoakConfig.SERVICES) {
                Duration bound = SoakConfig.HEALED.plus(SoakConfig.SEEN);
                if (!within(healed, bound, () -> caller.sees(service).equals(fleet.expected(service)))) {
                    violations.add("a caller does not see the live instances of " + service + " after " + after + ": "
                            + difference(caller.sees(service), fleet.expected(service)));
                }
            }
        }
        settledNanos = Math.max(settledNanos, time.nanoTime() - healed);
    }

    private boolean within(long since, Duration bound, BooleanSupplier condition) throws InterruptedException {
        while (!condition.getAsBoolean()) {
            if (time.nanoTime() - since > bound.toNanos()) {
                return false;
            }
            Delay.of(POLL_INTERVAL);
        }
        return true;
    }

    private static String difference(Set<String> seen, Set<String> expected) {
        List<String> missing = expected.stream().filter(e -> !seen.contains(e)).toList();
        List<String> unexpected =
                seen.stream().filter(s -> !expected.contains(s)).toList();
        return "missing " + missing + ", unexpected " + unexpected;
    }

    private void checkThreads() throws InterruptedException {
        if (!within(time.nanoTime(), END, () -> ours().isEmpty())) {
            violations.add("threads are still running after everything was closed: " + ours());
        }
        ResourceLevel first = first();
        ResourceLevel last = last();
        if (last.hasGrownSince(first)) {
            violations.add("the thread count or heap size has grown from " + first + " to " + last);
        }
    }

    /** Returns the minimum resource usage in the first third of the rounds. */
    private ResourceLevel first() {
        return ResourceLevel.lowest(levels.subList(0, (levels.size() + 2) / 3));
    }

    /** Returns the minimum resource usage in the last third of the rounds. */
    private ResourceLevel last() {
        return ResourceLevel.lowest(levels.subList(levels.size() * 2 / 3, levels.size()));
    }

    private static List<String> ours() {
        return Thread.getAllStackTraces().keySet().stream()
                .map(Thread::getName)
                .filter(name -> name.startsWith("rollcall-"))
                .sorted()
                .toList();
    }

    private SoakReport report(List<SoakCaller> callers, double seconds) {
        ResourceLevel first = first();
        ResourceLevel last = last();
        return new SoakReport(
                seed,
                seconds,
                SoakConfig.HOSTS * SoakConfig.SERVICES.size(),
                callers.size(),
                counts,
                faultsMade.values().stream().mapToInt(Integer::intValue).sum(),
                faultsMade,
                idleClosed,
                TimeUnit.NANOSECONDS.toMillis(settledNanos),
                List.of(first.threads(), last.threads()),
                List.of(first.heapMegabytes(), last.heapMegabytes()),
                violations.count(),
                violations.first());
    }
}
