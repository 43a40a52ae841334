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
    /** Every nth caller uses the relay, where n is this value. */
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

    /** On average, one call in this number of calls has a body that throws an exception. */
    static final int BROKEN_BODIES = 50;

    /** On average, one call in this number of calls is a POST. */
    static final int ORDERS = 10;

    /** The status that a failing host returns. */
    static final int UNAVAILABLE = 503;

    /**
     * The number of attempts must exceed the number of hosts that can fail simultaneously. Up to four hosts fail in one
     * round, and connections to a fifth host may still be broken from the previous round.
     */
    static final int ATTEMPTS = 6;

    /**
     * The timeout of an attempt. The timeout is so long that only half-open connections reach it, even on a busy
     * machine.
     */
    static final Duration ATTEMPT_TIMEOUT = seconds(2);

    /**
     * How long a half-open connection can remain in use. This duration includes the connection's idle time and the
     * timeout of its last call.
     */
    static final Duration CUT = seconds(20);

    /**
     * How long after a host closes an idle connection a request can still fail on that connection. The value allows for
     * a busy machine.
     */
    static final Duration CROSSING = seconds(1);

    /** Each fault starts within this time from the start of its round. */
    static final Duration ROUND = seconds(6);

    static final Duration LONGEST_FAULT = seconds(5);

    /**
     * After the last fault, the registry must list exactly the live instances within this time. The time is long enough
     * for one backoff delay and one heartbeat.
     */
    static final Duration HEALED = HEARTBEAT.plus(TTL.dividedBy(3)).plus(REQUEST_TIMEOUT.multipliedBy(2));

    /**
     * After the registry has recovered, every caller must know the live instances within this time. The time is long
     * enough to reconnect a watch or to poll again.
     */
    static final Duration SEEN = DISCOVERY_TTL.plus(LOST_RETAINED).plus(seconds(1));

    /** After a caller receives a change event, its calls must reflect the change within this time. */
    static final Duration PROPAGATION = millis(250);

    /**
     * After the WebAssembly module is restored, callers must use it within this time. The time is long enough for the
     * file to be read twice.
     */
    static final Duration RELOADED = seconds(5);

    private SoakConfig() {}

    private static Duration seconds(int duration) {
        return millis(1000 * duration);
    }

    private static Duration millis(int duration) {
        return Duration.ofMillis(duration).multipliedBy(Integer.getInteger(SLOWER, 1));
    }
}
