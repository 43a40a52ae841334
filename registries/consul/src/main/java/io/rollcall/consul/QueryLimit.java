package io.rollcall.consul;

import io.rollcall.time.TimeSource;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An adaptive limit on the number of blocking queries per watch. The agent limits connections per client address, so
 * all processes on a host share one quota. The limit is halved when the agent rejects a connection, and grows by one
 * every 30 seconds (additive increase, multiplicative decrease).
 *
 * <p>This class is thread-safe. All state is guarded by this object's monitor.
 */
final class QueryLimit {
    static final String ADVICE = "Raise limits.http_max_conns_per_client in the agent's configuration, or lower the"
            + " queries option of the processes on this host.";

    private static final Logger LOG = LoggerFactory.getLogger(QueryLimit.class);
    private static final long INCREASE_INTERVAL_NANOS = Duration.ofSeconds(30).toNanos();
    /**
     * After the query limit has been halved, further rejected connections are ignored for this long. The agent may need
     * some time to notice that the canceled queries have closed their connections.
     */
    private static final long COOLDOWN_NANOS = Duration.ofSeconds(10).toNanos();

    private final String endpoint;
    private final int max;
    private final TimeSource time;
    private int reducedLimit;
    private long lastReductionNanos;
    private int runningQueries;

    QueryLimit(String endpoint, int max, TimeSource time) {
        this.endpoint = endpoint;
        this.max = max;
        this.time = time;
        this.reducedLimit = max;
        this.lastReductionNanos = time.nanoTime() - COOLDOWN_NANOS;
    }

    synchronized int get() {
        return (int) Math.min(max, reducedLimit + (time.nanoTime() - lastReductionNanos) / INCREASE_INTERVAL_NANOS);
    }

    /**
     * Records the number of running blocking queries. When the agent rejects a connection, the limit drops to at most
     * half this number. The old limit may be far above the number of running queries, so halving that limit might not
     * close any connection.
     */
    synchronized void recordRunningQueries(int queries) {
        runningQueries = queries;
    }

    /** Halves the limit after the agent has rejected a connection. */
    synchronized void onConnectionRejected() {
        if (time.nanoTime() - lastReductionNanos < COOLDOWN_NANOS) {
            return;
        }
        int previousLimit = get();
        reducedLimit = Math.max(1, (runningQueries == 0 ? previousLimit : Math.min(previousLimit, runningQueries)) / 2);
        lastReductionNanos = time.nanoTime();
        if (reducedLimit < previousLimit) {
            LOG.warn(
                    "{}: Consul rejected a connection, because this host has too many connections. Rollcall lowers"
                            + " its blocking queries to {} for now, and polls the other services. Next: {}",
                    endpoint,
                    reducedLimit,
                    ADVICE);
        }
    }
}
