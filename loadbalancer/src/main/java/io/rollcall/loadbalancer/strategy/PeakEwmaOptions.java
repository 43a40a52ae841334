package io.rollcall.loadbalancer.strategy;

import io.rollcall.loadbalancer.internal.text.DurationFormat;
import java.time.Duration;
import java.util.Objects;

/**
 * The options for {@link Strategies#peakEwma(java.util.function.Consumer)}. This class is not thread-safe.
 *
 * @since 0.1
 */
public final class PeakEwmaOptions {
    private static final Duration MAX_DURATION = Duration.ofHours(1);

    Duration decay = Duration.ofSeconds(10);
    Duration initial = Duration.ofMillis(30);
    int choices = PowerOfChoices.DEFAULT_CHOICES;

    PeakEwmaOptions() {}

    /**
     * Sets how quickly old latencies are forgotten. After this time, a sample has lost 63% of its weight. Default: 10
     * seconds.
     *
     * @throws IllegalArgumentException if {@code decay} is not positive, or is longer than one hour
     */
    public PeakEwmaOptions decay(Duration decay) {
        Objects.requireNonNull(decay, "decay");
        this.decay = requireInRange("decay", decay);
        return this;
    }

    /**
     * Sets the assumed maximum latency of an idle instance that has not been measured yet. Default: 30 ms.
     *
     * @throws IllegalArgumentException if {@code initial} is not positive, or is longer than one hour
     */
    public PeakEwmaOptions initial(Duration initial) {
        Objects.requireNonNull(initial, "initial");
        this.initial = requireInRange("initial", initial);
        return this;
    }

    /**
     * Sets the number of random instances that each pick compares. Default: 2.
     *
     * @throws IllegalArgumentException if {@code choices} is less than 2
     */
    public PeakEwmaOptions choices(int choices) {
        this.choices = PowerOfChoices.requireValidChoices(choices);
        return this;
    }

    private static Duration requireInRange(String name, Duration value) {
        if (value.isNegative() || value.isZero() || value.compareTo(MAX_DURATION) > 0) {
            throw new IllegalArgumentException(name + ": " + DurationFormat.of(value) + " (expected: above 0, at most "
                    + DurationFormat.of(MAX_DURATION) + ")");
        }
        return value;
    }
}
