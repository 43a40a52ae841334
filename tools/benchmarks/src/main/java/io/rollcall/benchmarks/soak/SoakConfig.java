package io.rollcall.benchmarks.soak;

import java.time.Duration;
import java.util.List;

/** The sizes and durations of the soak test. By default, durations are 10 times shorter than in production. */
final class SoakConfig {
    /** The system property that holds the multiplier for all durations. */
    static final String SLOWER = "rollcall.soak.slower";

    static final List<String> SERVICES =
            List.of("user-service", "order-service", "stock-service", "price-service", "mail-service");
    static final int HOSTS = 10;
    static final int CALLERS = 20;
    /** One in this many callers uses the relay. */
    static final int IN_SITE = 5;

    static final Duration HEARTBEAT = seconds(1);
    static final Duration TTL = seconds(3);
    static final Duration SWEEP = millis(250);
    static final Duration LOST_RETAINED = TTL;
    static final Duration DISCOVERY_TTL = seconds(3);
    static final Duration REQUEST_TIMEOUT = millis(500);
    static final Duration DRAIN_DELAY = millis(300);
    static final Duration CALL_PERIOD = millis(50);

    /** The times after which hosts close idle connections. */
    static final List<Duration> KEEP_ALIVE = List.of(millis(200), millis(500), seconds(1), seconds(2), seconds(5));

    /** One in this many calls has a body that throws an exception. */
    static final int BROKEN_BODIES = 50;

    /** One in this many calls is a POST. */
    static final int ORDERS = 10;

    /** The status that a failing host returns. */
    static final int UNAVAILABLE = 503;

    /**
     * The number of attempts must exceed the number of hosts that can fail simultaneously. Up to four hosts fail in one
     * round, and connections to a fifth host may still be broken from the previous round.
     */
    static final int ATTEMPTS = 6;

    /** The timeout of an attempt. Only a half-open connection reaches this timeout, even on a busy machine. */
    static final Duration ATTEMPT_TIMEOUT = seconds(2);

    /**
     * The maximum time for which a half-open connection can remain in use, including the idle time and the last call's
     * timeout.
     */
    static final Duration CUT = seconds(20);

    /** The maximum time for which a request can race with the closing of an idle connection, on a busy machine. */
    static final Duration CROSSING = seconds(1);

    /** The part of a round in which faults start. */
    static final Duration ROUND = seconds(6);

    static final Duration LONGEST_FAULT = seconds(5);

    /**
     * The time after the last fault until the registry must list exactly the live instances. This time covers one
     * backoff and one heartbeat.
     */
    static final Duration HEALED = HEARTBEAT.plus(TTL.dividedBy(3)).plus(REQUEST_TIMEOUT.multipliedBy(2));

    /**
     * The additional time until every caller must have the registry's list. This time covers a watch reconnect or the
     * next poll.
     */
    static final Duration SEEN = DISCOVERY_TTL.plus(LOST_RETAINED).plus(seconds(1));

    /** The time that a caller may take to apply an event to its calls. */
    static final Duration PROPAGATION = millis(250);

    /** The time until a restored WebAssembly module must be in use. This time covers two reads of the file. */
    static final Duration RELOADED = seconds(5);

    private SoakConfig() {}

    private static Duration seconds(int duration) {
        return millis(1000 * duration);
    }

    private static Duration millis(int duration) {
        return Duration.ofMillis(duration).multipliedBy(Integer.getInteger(SLOWER, 1));
    }
}
