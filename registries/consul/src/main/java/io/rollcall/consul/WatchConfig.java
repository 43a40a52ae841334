package io.rollcall.consul;

import java.time.Duration;

/**
 * The settings for watching services in Consul.
 *
 * @param queries the maximum number of blocking queries per watch. Each query needs one thread and one connection. By
 *     default, the agent allows 200 connections per client address. Services without a blocking query are polled while
 *     the application uses them
 * @param longPoll the time that a query blocks at the agent. The agent adds a jitter of up to 1/16 of this time
 * @param pollPeriod the polling interval for services without a blocking query. The interval grows if many services are
 *     polled
 */
record WatchConfig(int queries, Duration longPoll, Duration pollPeriod) {
    private static final int AGENT_JITTER_DIVISOR = 16;
    /**
     * A new watch starts while the old watch still has all its blocking queries. A few spare queries are enough,
     * because the first response to the new watch closes the old watch.
     */
    private static final int SPARE_QUERIES = 16;
    /** After a pause of the process, all polls are due together. Each running poll needs a thread and a connection. */
    private static final int MAX_CONCURRENT_POLLS = 32;

    /**
     * Returns the default settings with the given query limit and a polling interval of 5 seconds. Each query blocks
     * for at most 26 seconds. A dead connection is then detected within 30 seconds, including the agent's jitter and
     * the request timeout.
     */
    static WatchConfig of(int queries) {
        return new WatchConfig(queries, Duration.ofSeconds(26), Duration.ofSeconds(5));
    }

    /** Returns how many blocking queries may run concurrently. */
    int maxQueries() {
        return queries + SPARE_QUERIES;
    }

    /** Returns how many polls may run concurrently. */
    int maxPolls() {
        return Math.min(maxQueries(), MAX_CONCURRENT_POLLS);
    }

    Duration maxWait() {
        return addAgentJitter(longPoll);
    }

    /** Returns the longest time that the agent blocks if a query asks for {@code wait}. */
    static Duration addAgentJitter(Duration wait) {
        return wait.plus(wait.dividedBy(AGENT_JITTER_DIVISOR));
    }
}
