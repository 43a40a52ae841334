package io.rollcall.benchmarks.pick;

import io.rollcall.model.ServiceInstance;
import io.rollcall.time.TimeSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.stream.Collectors;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;

/**
 * Minimal implementations of the load-balancing algorithms. They use only arrays and atomics, and support no routes,
 * updates or statistics.
 */
@State(Scope.Benchmark)
public class Baselines {
    private static final TimeSource TIME = TimeSource.system();
    private static final double DECAY_NANOS = 10e9;

    /** The number of instances. */
    @Param("100")
    public int n;

    /** The zone to pick from. The field is not final, so that the JIT compiler cannot treat it as a constant. */
    public String zone = "zone-1";

    private final AtomicInteger counter = new AtomicInteger();
    private ServiceInstance[] instances = new ServiceInstance[0];
    private AtomicInteger[] inFlight = new AtomicInteger[0];
    private double[] threshold = new double[0];
    private int[] alias = new int[0];
    private AtomicLongArray averages = new AtomicLongArray(0);
    private AtomicLongArray timestamps = new AtomicLongArray(0);
    private final Map<String, ServiceInstance[]> subsets = new HashMap<>();

    /** Fills the arrays. */
    @Setup
    public void setUp() {
        List<ServiceInstance> fleet = Fleet.weighted(n);
        instances = fleet.toArray(ServiceInstance[]::new);
        inFlight = new AtomicInteger[n];
        threshold = new double[n];
        alias = new int[n];
        averages = new AtomicLongArray(n);
        timestamps = new AtomicLongArray(n);
        for (int i = 0; i < n; i++) {
            inFlight[i] = new AtomicInteger();
            threshold[i] = fleet.get(i).weight() / 100.0;
            alias[i] = n - 1 - i;
            averages.set(i, Double.doubleToRawLongBits(1e6 + i));
        }
        fleet.stream()
                .collect(Collectors.groupingBy(instance -> String.valueOf(instance.zone())))
                .forEach((zone, members) -> subsets.put(zone, members.toArray(ServiceInstance[]::new)));
    }

    /** Picks from an array with an atomic counter. */
    @Benchmark
    public ServiceInstance arrayCounter() {
        return instances[nextIndex()];
    }

    /** Looks up the instances of a zone by name, and picks with an atomic counter. */
    @Benchmark
    public ServiceInstance cachedSubset() {
        ServiceInstance[] subset = subsets.getOrDefault(zone, instances);
        return subset[(counter.getAndIncrement() & Integer.MAX_VALUE) % subset.length];
    }

    /** Picks from an array with an atomic counter, and updates the number of calls in flight. */
    @Benchmark
    public ServiceInstance arrayCounterCall() {
        return simulateCall(nextIndex());
    }

    /** Picks by weight with an alias table. */
    @Benchmark
    public ServiceInstance aliasTable() {
        ThreadLocalRandom random = ThreadLocalRandom.current();
        int i = random.nextInt(n);
        return instances[random.nextDouble() < threshold[i] ? i : alias[i]];
    }

    /** Picks two different instances at random, and returns the instance with fewer calls in flight. */
    @Benchmark
    public ServiceInstance p2c() {
        return instances[pickLessBusy()];
    }

    private int nextIndex() {
        return (counter.getAndIncrement() & Integer.MAX_VALUE) % n;
    }

    /** Picks two instances at random, and returns the instance with the lower peak EWMA cost. */
    @Benchmark
    public ServiceInstance ewma() {
        return instances[pickCheaper()];
    }

    /** Picks by peak EWMA cost, and records the latency and outcome of the call. */
    @Benchmark
    public ServiceInstance ewmaCall() {
        int i = pickCheaper();
        inFlight[i].getAndIncrement();
        long start = TIME.nanoTime();
        long now = TIME.nanoTime();
        inFlight[i].getAndDecrement();
        double average = Double.longBitsToDouble(averages.getPlain(i));
        double latency = now - start;
        double decay = Math.exp(-(now - timestamps.getPlain(i)) / DECAY_NANOS);
        averages.setPlain(
                i, Double.doubleToRawLongBits(latency > average ? latency : average * decay + latency * (1 - decay)));
        timestamps.setPlain(i, now);
        return instances[i];
    }

    private int pickCheaper() {
        ThreadLocalRandom random = ThreadLocalRandom.current();
        int i = random.nextInt(n);
        int j = random.nextInt(n - 1);
        int other = j < i ? j : j + 1;
        return cost(other) < cost(i) ? other : i;
    }

    private double cost(int i) {
        return Double.longBitsToDouble(averages.getOpaque(i)) * (inFlight[i].get() + 1);
    }

    private int pickLessBusy() {
        ThreadLocalRandom random = ThreadLocalRandom.current();
        int i = random.nextInt(n);
        int j = random.nextInt(n - 1);
        int other = j < i ? j : j + 1;
        return inFlight[other].get() < inFlight[i].get() ? other : i;
    }

    private ServiceInstance simulateCall(int i) {
        inFlight[i].getAndIncrement();
        inFlight[i].getAndDecrement();
        return instances[i];
    }
}
