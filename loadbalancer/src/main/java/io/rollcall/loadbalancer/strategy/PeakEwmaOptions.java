package io.rollcall.loadbalancer.strategy;

import java.time.Duration;

/**
 * The options for {@link Strategies#peakEwma(java.util.function.Consumer)}. This class is not thread-safe.
 *
 * @since 0.1
 */
public final class PeakEwmaOptions {
    private static final Duration LONGEST = Duration.ofHours(1);

    Duration decay = Duration.ofSeconds(10);
    Duration initial = Duration.ofMillis(30);
    int choices = PowerOfChoices.DEFAULT_CHOICES;

    PeakEwmaOptions() {}

    /**
     * Sets the time in which a latency sample loses 63% of its weight. Default: 10 seconds.
     *
     * @throws IllegalArgumentException if {@code decay} is not positive, or is longer than one hour
     */
    public PeakEwmaOptions decay(Duration decay) {
        this.decay = checked("decay", decay);
        return this;
    }

    /**
     * Sets the highest latency that is assumed for an idle instance without a sample. Default: 30 ms.
     *
     * @throws IllegalArgumentException if {@code initial} is not positive, or is longer than one hour
     */
    public PeakEwmaOptions initial(Duration initial) {
        this.initial = checked("initial", initial);
        return this;
    }

    /**
     * Sets the number of instances that are drawn and compared for each pick. Default: 2.
     *
     * @throws IllegalArgumentException if {@code choices} is less than 2
     */
    public PeakEwmaOptions choices(int choices) {
        this.choices = PowerOfChoices.checkedChoices(choices);
        return this;
    }

    private static Duration checked(String name, Duration value) {
        if (value.isNegative() || value.isZero() || value.compareTo(LONGEST) > 0) {
            throw new IllegalArgumentException(
                    name + ": " + value + " (expected: above PT0S, at most " + LONGEST + ")");
        }
        return value;
    }
}
