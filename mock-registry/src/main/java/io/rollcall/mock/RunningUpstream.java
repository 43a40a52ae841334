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
    private static final AtomicInteger STARTS = new AtomicInteger();

    private final List<RunningInstance> instances;
    private final Repeating renewal;

    private RunningUpstream(List<RunningInstance> instances, Repeating renewal) {
        this.instances = instances;
        this.renewal = renewal;
    }

    /**
     * Starts and registers the instances.
     *
     * @param heartbeat the interval between lease renewals
     */
    static RunningUpstream start(UpstreamBuilder from, Duration heartbeat) {
        String threads = "rollcall-upstream-" + STARTS.incrementAndGet();
        SplittableRandom seeds = new SplittableRandom(from.seed);
        List<RunningInstance> started = new ArrayList<>();
        try {
            for (int i = 0; i < from.instances; i++) {
                started.add(new RunningInstance(threads + "-" + i, from, seeds.split()));
            }
        } catch (IOException cannotListen) {
            started.forEach(RunningInstance::stop);
            throw new UncheckedIOException("Failed to bind a port for an upstream instance", cannotListen);
        }
        List<RunningInstance> all = List.copyOf(started);
        all.forEach(RunningInstance::renew);
        Repeating renewal = from.registry.clock().every(threads, heartbeat, () -> all.forEach(RunningInstance::renew));
        return new RunningUpstream(all, renewal);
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
