package io.rollcall.benchmarks.simulator.random;

import java.util.Locale;

/**
 * The balancers that are compared. All get the same calls. The plain balancers are what a team has without Rollcall, so
 * they have no retries, health scores or slow start.
 */
enum Contender {
    /** Rollcall's {@code LoadBalancer} with the default policy. */
    DEFAULT,
    PLAIN_ROUND_ROBIN,
    /** Picks the one of two random instances that has fewer calls in flight. */
    PLAIN_LEAST_REQUEST,
    /** Sees every queue and every fault. */
    ORACLE;

    String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
