package io.rollcall.benchmarks.simulator.engine;

import io.rollcall.loadbalancer.Selection;
import io.rollcall.model.Outcome;
import io.rollcall.model.RequestContext;
import java.time.Duration;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/** Generates calls as a Poisson process. New calls do not wait for earlier responses. This class is not thread-safe. */
public final class Traffic {
    private static final long TICK_NANOS = Duration.ofMillis(250).toNanos();
    private static final RequestContext[] USERS = IntStream.range(0, 10_000)
            .mapToObj(i -> RequestContext.keyed("user-" + i))
            .toArray(RequestContext[]::new);

    private final Cluster cluster;
    private final Simulation simulation;
    private final SplittableRandom arrivals;
    private final double meanGapNanos;
    private final long untilNanos;
    private Duration warmup = Duration.ZERO;
    private int attempts = 1;
    private double factor = 1;

    Traffic(Cluster cluster, double perSecond, Duration length) {
        this.cluster = cluster;
        this.simulation = cluster.simulation();
        this.arrivals = simulation.random();
        this.meanGapNanos = 1e9 / perSecond;
        this.untilNanos = length.toNanos();
    }

    /** Sets the initial period in which calls are not recorded. By default, all calls are recorded. */
    public Traffic warmup(Duration warmup) {
        this.warmup = warmup;
        return this;
    }

    /** Sets the maximum number of attempts per call, subject to the client's retry budget. The default is 1. */
    public Traffic attempts(int attempts) {
        this.attempts = attempts;
        return this;
    }

    /** Multiplies the call rate by {@code more} between {@code from} and {@code to}. */
    public Traffic times(double more, Duration from, Duration to) {
        simulation.at(from, () -> factor = more);
        simulation.at(to, () -> factor = 1);
        return this;
    }

    /** Runs the simulation until the last call completes. */
    public Recording run() {
        Recording recording = new Recording(warmup);
        tick();
        new Arrivals(recording).scheduleNext();
        simulation.run();
        return recording;
    }

    private void tick() {
        cluster.clients().forEach(client -> client.balancer().tick());
        if (simulation.nanoTime() < untilNanos) {
            simulation.after(TICK_NANOS, this::tick);
        }
    }

    /** Starts a call and schedules the next call. */
    private final class Arrivals implements Runnable {
        private final Recording recording;

        Arrivals(Recording recording) {
            this.recording = recording;
        }

        void scheduleNext() {
            long gap = (long) (-Math.log(1 - arrivals.nextDouble()) * meanGapNanos / factor);
            if (simulation.nanoTime() + gap < untilNanos) {
                simulation.after(gap, this);
            }
        }

        @Override
        public void run() {
            Client client =
                    cluster.clients().get(arrivals.nextInt(cluster.clients().size()));
            RequestContext request = USERS[arrivals.nextInt(USERS.length)];
            scheduleNext();
            new Trip(recording, client, client.begin(request)).start();
        }
    }

    /** A call in flight, including its retries. */
    private final class Trip implements Consumer<Outcome> {
        private final Recording recording;
        private final long start = simulation.nanoTime();
        private final Client client;
        private Optional<Selection> call;
        private int attempt = 1;

        Trip(Recording recording, Client client, Optional<Selection> call) {
            this.recording = recording;
            this.client = client;
            this.call = call;
        }

        void start() {
            if (call.isEmpty()) {
                recording.call(start, simulation.nanoTime(), true);
                return;
            }
            recording.attempt(simulation.nanoTime());
            cluster.serverOf(call.get().instance()).handle(this);
        }

        /** Handles the outcome of one attempt. */
        @Override
        public void accept(Outcome outcome) {
            Selection ended = call.orElseThrow();
            if (outcome == Outcome.CONNECTION_REFUSED) {
                ended.complete(outcome);
                call = ended.next();
                start();
                return;
            }
            client.finished(ended, outcome);
            boolean failed = outcome != Outcome.SUCCESS;
            if (failed && attempt < attempts) {
                call = client.retry(ended, outcome);
                if (call.isPresent()) {
                    attempt++;
                    start();
                    return;
                }
            }
            recording.call(start, simulation.nanoTime(), failed);
        }
    }
}
