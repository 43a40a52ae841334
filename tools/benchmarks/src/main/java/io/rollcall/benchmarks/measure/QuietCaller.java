package io.rollcall.benchmarks.measure;

import com.sun.management.ThreadMXBean;
import io.rollcall.DiscoveredService;
import io.rollcall.Rollcall;
import io.rollcall.benchmarks.measure.Consumption.Owner;
import io.rollcall.loadbalancer.Selection;
import io.rollcall.loadbalancer.policy.Locality;
import io.rollcall.loadbalancer.route.Route;
import io.rollcall.loadbalancer.route.Subset;
import io.rollcall.model.Outcome;
import io.rollcall.model.RequestContext;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * The caller of {@link BackgroundWork}. It picks an instance of each service once in 10 s on average, and reports 1% of
 * the calls as failed. It prints the milliseconds of CPU time and the allocated megabytes per minute, including the
 * work on the calling thread. This class is not thread-safe.
 */
final class QuietCaller {
    /** The duration of the warm-up, and of the measurement. */
    static final Duration PHASE_DURATION = Duration.ofMinutes(2);

    private static final Duration CALL_INTERVAL = Duration.ofSeconds(10);
    private static final Duration MEDIAN_LATENCY = Duration.ofMillis(30);
    private static final ThreadMXBean THREADS = ManagementFactory.getPlatformMXBean(ThreadMXBean.class);

    private final Random random;
    private long cpuNanos;
    private long allocatedBytes;

    private QuietCaller(long seed) {
        this.random = new Random(seed);
    }

    /** Takes the registry's port and the number of services. */
    public static void main(String[] arguments) throws InterruptedException {
        try (Rollcall rollcall = Rollcall.builder()
                .registry("eureka://127.0.0.1:" + arguments[0])
                .defaultPolicy(policy -> policy.locality(Locality.ofZone("zone-0"))
                        .route(Route.split().add(90, Subset.version("1.x")).add(10, Subset.version("2.x"))))
                .build()) {
            List<DiscoveredService> services = IntStream.range(0, Integer.parseInt(arguments[1]))
                    .mapToObj(number -> rollcall.service(serviceName(number)))
                    .toList();
            services.forEach(service -> service.awaitInstances(1, PHASE_DURATION));
            new QuietCaller(1).runPhase(services);

            Consumption start = Consumption.snapshot();
            QuietCaller caller = new QuietCaller(2);
            caller.runPhase(services);
            Consumption background = Consumption.snapshot().since(start);
            long minutes = PHASE_DURATION.toMinutes();
            System.out.println((background.nanos(Owner.CALLER) + caller.cpuNanos) / 1e6 / minutes);
            System.out.println((background.bytes(Owner.CALLER) + caller.allocatedBytes) / 1e6 / minutes);
        }
    }

    static String serviceName(int number) {
        return "service-" + number;
    }

    /** Makes calls with random arrivals and log-normal latencies. */
    private void runPhase(List<DiscoveredService> services) throws InterruptedException {
        long startNanos = System.nanoTime();
        long offsetNanos = 0;
        while (offsetNanos < PHASE_DURATION.toNanos()) {
            TimeUnit.NANOSECONDS.sleep(startNanos + offsetNanos - System.nanoTime());
            DiscoveredService service = services.get(random.nextInt(services.size()));
            Selection selection = measureCost(() -> service.select(RequestContext.empty()));
            TimeUnit.NANOSECONDS.sleep((long) (MEDIAN_LATENCY.toNanos() * Math.exp(random.nextGaussian() / 2)));
            Outcome outcome = random.nextInt(100) == 0 ? Outcome.SERVER_ERROR : Outcome.SUCCESS;
            measureCost(() -> {
                selection.complete(outcome);
                return outcome;
            });
            offsetNanos += (long) (CALL_INTERVAL.toNanos() * random.nextExponential() / services.size());
        }
    }

    private <T> T measureCost(Supplier<T> step) {
        long startBytes = THREADS.getCurrentThreadAllocatedBytes();
        long startNanos = THREADS.getCurrentThreadCpuTime();
        T result = step.get();
        cpuNanos += THREADS.getCurrentThreadCpuTime() - startNanos;
        allocatedBytes += THREADS.getCurrentThreadAllocatedBytes() - startBytes;
        return result;
    }
}
