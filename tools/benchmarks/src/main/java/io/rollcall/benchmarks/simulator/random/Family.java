package io.rollcall.benchmarks.simulator.random;

import java.util.Locale;
import java.util.stream.IntStream;

/**
 * A kind of scenario. The scenarios of the first family are numbered from 0, those of the second from 1000, and so on.
 */
enum Family {
    /** Favors slow services, because they reach a high load with few calls. */
    GENERAL(960, 1),
    FAST_SERVICES(480, 0.06),
    /** Each caller makes at most one call in two seconds. */
    FEW_CALLS(200, 1),
    /** The timeout is 2 to 10 times the p99 of a call that meets no queue and no fault. */
    SHORT_TIMEOUTS(360, 0.3),
    /** The application cancels late calls, abandons long polls, or hedges. */
    CANCELLATIONS(200, 1),
    /** A small service in one {@link Situation}. Only the last family can have more than 1,000 scenarios. */
    EVERYDAY(1800, 0.5);

    private static final int NUMBERS_PER_FAMILY = 1000;
    static final int MAX_NUMBER = EVERYDAY.numbers().max().orElseThrow();

    final double maxMeanSeconds;
    private final int count;

    Family(int count, double maxMeanSeconds) {
        this.count = count;
        this.maxMeanSeconds = maxMeanSeconds;
    }

    static Family of(int number) {
        return values()[Math.min(number / NUMBERS_PER_FAMILY, EVERYDAY.ordinal())];
    }

    /** Returns the numbers of the scenarios that a full run simulates. */
    IntStream numbers() {
        return IntStream.range(ordinal() * NUMBERS_PER_FAMILY, ordinal() * NUMBERS_PER_FAMILY + count);
    }

    Tolerance tolerance() {
        return this == EVERYDAY ? Tolerance.EVERYDAY : Tolerance.FAULTS;
    }

    String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }
}
