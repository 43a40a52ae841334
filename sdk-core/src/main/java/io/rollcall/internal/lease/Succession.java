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
    private static final int SPREAD = 1_000;

    private final boolean possible;
    private final TimeSource time;
    private final Randomness randomness;
    private final long beganNanos;
    private final long beganMillis;

    /**
     * Starts to measure the age of a registration.
     *
     * @param possible false if the user set the generation, which must then not be changed
     */
    Succession(boolean possible, TimeSource time, Randomness randomness) {
        this.possible = possible;
        this.time = time;
        this.randomness = randomness;
        this.beganNanos = time.nanoTime();
        this.beganMillis = time.currentTimeMillis();
    }

    /**
     * Returns a generation number that is high enough to replace the conflicting entry. Returns empty if that entry may
     * really belong to a newer process.
     */
    OptionalLong generationAfter(RegistryException rejection) {
        return rejection.newerGeneration().stream()
                .filter(other -> possible && other.number() < Long.MAX_VALUE - SPREAD && isOlder(other))
                .mapToLong(other -> other.number() + 1 + randomness.nextInt(SPREAD))
                .findFirst();
    }

    private boolean isOlder(NewerGeneration other) {
        Duration awake = Duration.ofNanos(time.nanoTime() - beganNanos);
        Duration byWallClock = Duration.ofMillis(time.currentTimeMillis() - beganMillis);
        Duration age = awake.compareTo(byWallClock) > 0 ? awake : byWallClock;
        return other.age().compareTo(age.plus(age.multipliedBy(DRIFT_PERCENT).dividedBy(100))) > 0;
    }
}
