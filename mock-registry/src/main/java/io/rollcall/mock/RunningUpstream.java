package io.rollcall.mock;

import io.rollcall.mock.clock.RegistryClock.Repeating;
import io.rollcall.mock.upstream.Upstream;
import io.rollcall.mock.upstream.UpstreamInstance;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicInteger;

/** A group of stub servers, with a periodic task that renews their leases. Thread-safe. */
final class RunningUpstream implements Upstream {
    private static final AtomicInteger START_COUNT = new AtomicInteger();

    private final List<RunningInstance> instances;
    private final Repeating renewal;

    private RunningUpstream(List<RunningInstance> instances, Repeating renewal) {
        this.instances = instances;
        this.renewal = renewal;
    }

    /**
     * Starts and registers the instances.
     *
     * @param heartbeatInterval the interval between lease renewals
     */
    static RunningUpstream start(UpstreamBuilder builder, Duration heartbeatInterval) {
        String threadPrefix = "rollcall-upstream-" + START_COUNT.incrementAndGet();
        SplittableRandom seeds = new SplittableRandom(builder.seed);
        List<RunningInstance> startedInstances = new ArrayList<>();
        try {
            for (int i = 0; i < builder.instances; i++) {
                startedInstances.add(new RunningInstance(threadPrefix + "-" + i, builder, seeds.split()));
            }
        } catch (IOException e) {
            startedInstances.forEach(RunningInstance::stop);
            throw new UncheckedIOException("Failed to bind a port for an upstream instance", e);
        }
        List<RunningInstance> instances = List.copyOf(startedInstances);
        instances.forEach(RunningInstance::renew);
        Repeating renewal = builder.registry
                .clock()
                .every(threadPrefix, heartbeatInterval, () -> instances.forEach(RunningInstance::renew));
        return new RunningUpstream(instances, renewal);
    }

    @Override
    public List<UpstreamInstance> instances() {
        return List.copyOf(instances);
    }

    @Override
    public void close() {
        renewal.close();
        instances.forEach(RunningInstance::stop);
    }
}
