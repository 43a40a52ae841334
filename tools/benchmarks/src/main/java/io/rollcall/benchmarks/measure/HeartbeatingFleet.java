package io.rollcall.benchmarks.measure;

import static io.rollcall.benchmarks.experiment.MeasuredValue.atMost;

import io.rollcall.benchmarks.experiment.Experiment;
import io.rollcall.benchmarks.experiment.MeasuredValue;
import io.rollcall.benchmarks.machine.Delay;
import io.rollcall.benchmarks.machine.Workers;
import io.rollcall.benchmarks.measure.Consumption.Owner;
import io.rollcall.mock.MockRegistry;
import io.rollcall.time.TimeSource;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import okhttp3.OkHttpClient;
import okhttp3.Request;
import okhttp3.RequestBody;

/**
 * Runs 100,000 instances that each send a heartbeat every 10 s. Checks that no lease expires, and measures the
 * registry's CPU usage.
 */
final class HeartbeatingFleet implements Experiment {
    private static final int CONNECTIONS = 5;
    private static final Duration PERIOD = Duration.ofSeconds(10);
    /**
     * The number of heartbeat periods in a run. A run lasts twice as long as a lease. If the registry loses heartbeats,
     * an instance therefore expires before the run ends.
     */
    private static final int PERIODS = 6;

    private final TimeSource time = TimeSource.system();

    @Override
    public List<MeasuredValue> run(Consumer<String> progress) throws Exception {
        try (MockRegistry registry =
                MockRegistry.builder().refreshCallers(false).start()) {
            for (int i = 0; i < HeapPerInstance.REGISTERED_INSTANCES; i++) {
                registry.register(HeapPerInstance.instance(i));
            }
            progress.accept("heartbeats: all instances are registered");
            Consumption initialUsage = Consumption.snapshot();
            long start = time.nanoTime();
            Workers.run(CONNECTIONS, connectionIndex -> sendHeartbeats(registry, connectionIndex, start));
            double busyCpus =
                    (double) Consumption.snapshot().since(initialUsage).nanos(Owner.REGISTRY)
                            / (time.nanoTime() - start);
            int liveInstances = registry.services().stream()
                    .mapToInt(service -> registry.instances(service.name()).size())
                    .sum();
            return List.of(
                    atMost(
                            0,
                            "instances expired after 60 s, out of 100,000",
                            HeapPerInstance.REGISTERED_INSTANCES - liveInstances,
                            ""),
                    atMost(1, "CPUs used for 10,000 heartbeats per second", busyCpus, ""));
        }
    }

    /** Sends every fifth heartbeat at its scheduled time, over a dedicated connection. */
    private void sendHeartbeats(MockRegistry registry, int connectionIndex, long start)
            throws IOException, InterruptedException {
        OkHttpClient client = new OkHttpClient();
        for (int beat = connectionIndex; beat < PERIODS * HeapPerInstance.REGISTERED_INSTANCES; beat += CONNECTIONS) {
            int i = beat % HeapPerInstance.REGISTERED_INSTANCES;
            long dueNanos = start + PERIOD.toNanos() / HeapPerInstance.REGISTERED_INSTANCES * beat;
            Delay.sleep(Duration.ofNanos(dueNanos - time.nanoTime()));
            String path = "/services/service-" + i / HeapPerInstance.INSTANCES_PER_SERVICE + "/instances/instance-" + i;
            Request request = new Request.Builder()
                    .url(registry.uri() + path + "/heartbeat")
                    .put(RequestBody.EMPTY)
                    .build();
            client.newCall(request).execute().close();
        }
    }
}
