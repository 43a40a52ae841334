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
 * The heap of one instance, of services with 100 each, in the registry and in a caller's cache; and that of a caller.
 */
final class HeapPerInstance implements Experiment {
    static final int REGISTERED = 100_000;
    private static final int CACHED = 10_000;
    static final int PER_SERVICE = 100;
    private static final int CALLERS = 100;

    @Override
    public List<MeasuredValue> run(Consumer<String> progress) {
        Fleet.balancers(PER_SERVICE, PER_SERVICE); // loads the classes
        double cached = (double) Heap.of(() -> Fleet.balancers(CACHED, PER_SERVICE)) / CACHED;
        try (MockRegistry registry = MockRegistry.builder()
                .refreshCallers(false)
                .ttl(Duration.ofHours(1))
                .start()) {
            registry.register(instance(0));
            double caller = ofACaller(registry);
            long before = Heap.used();
            for (int i = 0; i < REGISTERED; i++) {
                registry.register(instance(i));
            }
            double registered = (double) (Heap.used() - before) / REGISTERED;
            return List.of(
                    reported("of an instance with four metadata entries, in the registry", registered, "B"),
                    reported("in a caller's cache", cached, "B"),
                    reported("of a caller that follows one service, its connection on both sides", caller / 1e3, "KB"));
        }
    }

    private static double ofACaller(MockRegistry registry) {
        List<Rollcall> callers = new ArrayList<>(List.of(connected(registry))); // which loads the classes
        long before = Heap.used();
        for (int i = 0; i < CALLERS; i++) {
            callers.add(connected(registry));
        }
        double bytes = (double) (Heap.used() - before) / CALLERS;
        callers.forEach(Rollcall::close);
        return bytes;
    }

    private static Rollcall connected(MockRegistry registry) {
        Rollcall caller = Rollcall.connect(registry.uri().toString());
        caller.service("service-0").awaitInstances(1, Duration.ofMinutes(1));
        return caller;
    }

    /** No text of which is shared with another instance. */
    static RegistrationRequest instance(int i) {
        return RegistrationRequest.of("service-" + i / PER_SERVICE, "10.0." + i / 250 % 250 + "." + (i % 250 + 1), 8080)
                .id("instance-" + i)
                .metadata("version", "1.4." + i)
                .metadata("env", "prod-" + i)
                .metadata("zone", "zone-" + i)
                .metadata("weight", Integer.toString(i % 100 + 1))
                .build();
    }
}
