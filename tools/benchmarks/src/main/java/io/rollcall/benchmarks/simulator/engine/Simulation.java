package io.rollcall.benchmarks.simulator.engine;

import io.rollcall.gossip.Agenda;
import io.rollcall.random.Randomness;
import io.rollcall.time.TimeSource;
import java.time.Duration;
import java.util.SplittableRandom;

/**
 * A discrete-event simulation with a virtual clock. Simultaneous events run in the order in which they were scheduled.
 * The seed determines all random choices, so runs are reproducible. This class is not thread-safe.
 */
public final class Simulation implements TimeSource {
    private final long seed;
    private final Agenda agenda = new Agenda();
    private long streamCount;

    /** Creates a simulation whose clock starts at 0. */
    public Simulation(long seed) {
        this.seed = seed;
    }

    /** Returns the virtual time in nanoseconds since the start. */
    @Override
    public long nanoTime() {
        return agenda.now();
    }

    @Override
    public long currentTimeMillis() {
        return agenda.now() / 1_000_000;
    }

    /** Returns the virtual time in seconds since the start. */
    public double seconds() {
        return agenda.now() / 1e9;
    }

    /** Schedules {@code action} to run after {@code delayNanos}. A negative delay is treated as 0. */
    public void schedule(long delayNanos, Runnable action) {
        agenda.add(delayNanos, action);
    }

    public void scheduleSeconds(double delaySeconds, Runnable action) {
        schedule((long) (delaySeconds * 1e9), action);
    }

    /** Schedules {@code action} to run at {@code time}, measured from the start of the simulation. */
    public void scheduleAt(Duration time, Runnable action) {
        schedule(time.toNanos() - agenda.now(), action);
    }

    /** Runs events until no scheduled event remains. */
    public void run() {
        agenda.advance(Long.MAX_VALUE - agenda.now());
    }

    /** Advances the clock, and runs the events that become due. */
    public void runFor(Duration duration) {
        agenda.advance(duration.toNanos());
    }

    /** Returns a new random generator that is derived from the seed. */
    public SplittableRandom random() {
        return new SplittableRandom(nextSeed());
    }

    /** Returns a new source of randomness for a load balancer. */
    public Randomness randomness() {
        return Randomness.seeded(nextSeed());
    }

    private long nextSeed() {
        return new SplittableRandom(seed * 1_000_003 + streamCount++).nextLong();
    }
}
