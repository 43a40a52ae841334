package io.rollcall.benchmarks.soak;

import java.time.Duration;
import java.util.List;

/** The sizes and durations of the soak test. By default, durations are 10 times shorter than in production. */
final class SoakConfig {
    /** The system property that holds the multiplier for all durations. */
    static final String SLOWDOWN_PROPERTY = "rollcall.soak.slower";

    static final List<String> SERVICES =
            List.of("user-service", "order-service", "stock-service", "price-service", "mail-service");
    static final int HOSTS = 10;
    static final int CALLERS = 20;
    /** Determines how many callers use the relay. A value of n means that one in n callers uses the relay. */
    static final int RELAY_CALLER_ONE_IN = 5;

    static final Duration HEARTBEAT_INTERVAL = seconds(1);
    static final Duration TTL = seconds(3);
    static final Duration SWEEP_INTERVAL = millis(250);
    static final Duration LOST_INSTANCE_RETENTION = TTL;
    static final Duration DISCOVERY_TTL = seconds(3);
    static final Duration REQUEST_TIMEOUT = millis(500);
    static final Duration DRAIN_DELAY = millis(300);
    static final Duration CALL_DELAY = millis(50);

    /** The times after which hosts close idle connections. */
    static final List<Duration> KEEP_ALIVE_TIMES =
            List.of(millis(200), millis(500), seconds(1), seconds(2), seconds(5));

    /** Determines how often a request body throws an exception. A value of n means one in n calls, on average. */
    static final int BROKEN_BODY_ONE_IN = 50;

    /** Determines how often a call is a POST. A value of n means one in n calls, on average. */
    static final int ORDER_ONE_IN = 10;

    /** The status that a failing host returns. */
    static final int UNAVAILABLE = 503;

    /**
     * The number of attempts must exceed the number of hosts that can fail simultaneously. Up to four hosts fail in one
     * round, and connections to a fifth host may still be broken from the previous round.
     */
    static final int ATTEMPTS = 6;

    /**
     * The timeout of an attempt. The timeout is long enough for normal calls, even on a busy machine. Only calls on
     * half-open connections time out.
     */
    static final Duration ATTEMPT_TIMEOUT = seconds(2);

    /**
     * How long a half-open connection can remain in use. This duration includes the connection's idle time and the
     * timeout of its last call.
     */
    static final Duration HALF_OPEN_LIFETIME = seconds(20);

    /**
     * How long requests may still fail after a host has closed an idle connection. A caller can reuse the connection
     * until it notices the close. The value includes a margin for a busy machine.
     */
    static final Duration IDLE_CLOSE_RACE_WINDOW = seconds(1);

    /** Each fault starts within this time from the start of its round. */
    static final Duration FAULT_START_WINDOW = seconds(6);

    static final Duration MAX_FAULT_DURATION = seconds(5);

    /**
     * After the last fault, the registry must list exactly the live instances within this time. The time is long enough
     * for one backoff delay and one heartbeat.
     */
    static final Duration REGISTRY_RECOVERY_TIMEOUT =
            HEARTBEAT_INTERVAL.plus(TTL.dividedBy(3)).plus(REQUEST_TIMEOUT.multipliedBy(2));

    /**
     * After the registry has recovered, every caller must know the live instances within this time. The time is long
     * enough to reconnect a watch or to poll again.
     */
    static final Duration CALLER_RECOVERY_TIMEOUT =
            DISCOVERY_TTL.plus(LOST_INSTANCE_RETENTION).plus(seconds(1));

    /** After a caller receives a change event, its calls must reflect the change within this time. */
    static final Duration PROPAGATION_TIMEOUT = millis(250);

    /**
     * After the WebAssembly module is restored, callers must use it within this time. The time is long enough for the
     * file to be read twice.
     */
    static final Duration RELOAD_TIMEOUT = seconds(5);

    private SoakConfig() {}

    private static Duration seconds(int duration) {
        return millis(1000 * duration);
    }

    private static Duration millis(int duration) {
        return Duration.ofMillis(duration).multipliedBy(Integer.getInteger(SLOWDOWN_PROPERTY, 1));
    }
}
