package io.rollcall.benchmarks.measure;

import static io.rollcall.benchmarks.experiment.MeasuredValue.reported;

import io.rollcall.Rollcall;
import io.rollcall.benchmarks.experiment.Experiment;
import io.rollcall.benchmarks.experiment.MeasuredValue;
import io.rollcall.benchmarks.machine.Heap;
import io.rollcall.benchmarks.pick.Fleet;
import io.rollcall.mock.MockRegistry;
import io.rollcall.mock.instance.RegistrationRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Measures how much heap each instance uses in the registry and in a caller's cache. Each service has 100 instances.
 * Also measures the heap usage of one caller.
 */
final class HeapPerInstance implements Experiment {
    static final int REGISTERED_INSTANCES = 100_000;
    private static final int CACHED_INSTANCES = 10_000;
    static final int INSTANCES_PER_SERVICE = 100;
    private static final int CALLERS = 100;

    @Override
    public List<MeasuredValue> run(Consumer<String> progress) {
        Fleet.balancers(INSTANCES_PER_SERVICE, INSTANCES_PER_SERVICE); // Load the classes before measuring.
        double cacheBytes =
                (double) Heap.measureRetainedBytes(() -> Fleet.balancers(CACHED_INSTANCES, INSTANCES_PER_SERVICE))
                        / CACHED_INSTANCES;
        try (MockRegistry registry = MockRegistry.builder()
                .refreshCallers(false)
                .ttl(Duration.ofHours(1))
                .start()) {
            registry.register(instance(0));
            double callerBytes = measureBytesPerCaller(registry);
            long initialBytes = Heap.usedBytes();
            for (int i = 0; i < REGISTERED_INSTANCES; i++) {
                registry.register(instance(i));
            }
            double registryBytes = (double) (Heap.usedBytes() - initialBytes) / REGISTERED_INSTANCES;
            return List.of(
                    reported("per instance with 4 metadata entries, in the registry", registryBytes, "B"),
                    reported("per instance, in a caller's cache", cacheBytes, "B"),
                    reported("per caller of one service, with both ends of its connection", callerBytes / 1e3, "KB"));
        }
    }

    private static double measureBytesPerCaller(MockRegistry registry) {
        List<Rollcall> callers =
                new ArrayList<>(List.of(connectCaller(registry))); // Load the classes before measuring.
        long initialBytes = Heap.usedBytes();
        for (int i = 0; i < CALLERS; i++) {
            callers.add(connectCaller(registry));
        }
        double bytes = (double) (Heap.usedBytes() - initialBytes) / CALLERS;
        callers.forEach(Rollcall::close);
        return bytes;
    }

    private static Rollcall connectCaller(MockRegistry registry) {
        Rollcall caller = Rollcall.connect(registry.uri().toString());
        caller.service("service-0").awaitInstances(1, Duration.ofMinutes(1));
        return caller;
    }

    /** Returns an instance that shares no strings with other instances. */
    static RegistrationRequest instance(int i) {
        return RegistrationRequest.of(
                        "service-" + i / INSTANCES_PER_SERVICE, "10.0." + i / 250 % 250 + "." + (i % 250 + 1), 8080)
                .id("instance-" + i)
                .metadata("version", "1.4." + i)
                .metadata("env", "prod-" + i)
                .metadata("zone", "zone-" + i)
                .metadata("weight", Integer.toString(i % 100 + 1))
                .build();
    }
}
