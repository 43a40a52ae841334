package io.rollcall.internal.lease;

import io.rollcall.random.Randomness;
import io.rollcall.registry.NewerGeneration;
import io.rollcall.registry.RegistryException;
import io.rollcall.time.TimeSource;
import java.time.Duration;
import java.util.OptionalLong;

/**
 * Decides whether a registration may replace an entry that has a higher generation number. Generations are wall-clock
 * times. Suppose that a process with a fast clock is killed and restarted. Its leftover entry then looks newer than the
 * restarted process, and the registry rejects the new registration. This class therefore compares ages instead of
 * timestamps. If the entry has existed for longer than this registration, the entry belongs to an older process.
 *
 * <p>The age of this registration is measured with both the monotonic clock and the wall clock, and the larger value is
 * used. One of the clocks may miss the time during which this process was suspended.
 *
 * <p>This class is immutable.
 */
final class Succession {
    /**
     * The clocks of two machines may run at slightly different rates. The other entry counts as older only if its age
     * is greater by more than this percentage.
     */
    private static final int DRIFT_PERCENT = 1;
    /**
     * The range of a random offset that is added to the new generation. The offset keeps two processes that start
     * together from choosing the same generation.
     */
    private static final int MAX_RANDOM_OFFSET = 1_000;

    private final boolean mayRaiseGeneration;
    private final TimeSource time;
    private final Randomness randomness;
    private final long startNanos;
    private final long startMillis;

    /**
     * Starts to measure the age of a registration.
     *
     * @param mayRaiseGeneration false if the user set the generation, which must then not be changed
     */
    Succession(boolean mayRaiseGeneration, TimeSource time, Randomness randomness) {
        this.mayRaiseGeneration = mayRaiseGeneration;
        this.time = time;
        this.randomness = randomness;
        this.startNanos = time.nanoTime();
        this.startMillis = time.currentTimeMillis();
    }

    /**
     * Returns a generation number that is high enough to replace the conflicting entry. Returns empty if that entry may
     * really belong to a newer process.
     */
    OptionalLong generationAfter(RegistryException rejection) {
        return rejection.newerGeneration().stream()
                .filter(entry ->
                        mayRaiseGeneration && entry.number() < Long.MAX_VALUE - MAX_RANDOM_OFFSET && isOlder(entry))
                .mapToLong(entry -> entry.number() + 1 + randomness.nextInt(MAX_RANDOM_OFFSET))
                .findFirst();
    }

    private boolean isOlder(NewerGeneration entry) {
        Duration monotonicAge = Duration.ofNanos(time.nanoTime() - startNanos);
        Duration wallClockAge = Duration.ofMillis(time.currentTimeMillis() - startMillis);
        Duration age = monotonicAge.compareTo(wallClockAge) > 0 ? monotonicAge : wallClockAge;
        return entry.age().compareTo(age.plus(age.multipliedBy(DRIFT_PERCENT).dividedBy(100))) > 0;
    }
}
