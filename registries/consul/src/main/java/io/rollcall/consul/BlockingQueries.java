package io.rollcall.consul;

import io.rollcall.random.Randomness;
import io.rollcall.registry.Watch;
import io.rollcall.registry.WatchListener;
import io.rollcall.registry.internal.watch.WatchEvents;
import io.rollcall.time.TimeSource;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import okhttp3.Call;
import org.jspecify.annotations.Nullable;

/**
 * One watch: for each service a query that blocks at the agent until the service changes, and is repeated with the new
 * index. Consul has no query for several services, and a blocking one takes a thread and a connection; so their number
 * is {@linkplain QueryLimit limited}. If not all services fit, those in use get the blocking queries, further services
 * in use are polled, and idle ones are {@linkplain WatchListener#paused paused}. That choice is renewed every second.
 *
 * <p>The watch ends when the agent fails: it does not reconnect, and a new watch begins with complete lists, so nothing
 * is lost in between. A response that cannot be used, or a refusal of a single service, affects that service only,
 * which is queried again later.
 *
 * <p><b>Concurrency.</b> A query is repeated only after its response was handled, on the thread of that response or,
 * after a pause, on another one, so its state needs no lock. This object's monitor guards which queries exist. It is
 * taken before the monitor of {@code events}, so {@link #close()}, which the listener may call, does not take it.
 */
final class BlockingQueries implements Watch {
    private static final Duration POLL_SPACING = Duration.ofMillis(20);
    private static final Duration REASSIGNMENT = Duration.ofSeconds(1);

    final Agent agent;
    final Catalog catalog;
    private final WatchConfig config;
    final TimeSource time;
    final Randomness randomness = Randomness.perThread();
    final WatchEvents events;
    private final Map<ServiceQuery, Call> calls = new ConcurrentHashMap<>();
    final Refusals refusals = new Refusals();
    private final List<String> services = new ArrayList<>();
    private final Map<String, ServiceQuery> queries = new HashMap<>();
    private int blockingQueries;
    private boolean reassignmentScheduled;
    private volatile long pollNanos;

    BlockingQueries(Agent agent, Catalog catalog, WatchConfig config, TimeSource time, WatchListener listener) {
        this.agent = agent;
        this.catalog = catalog;
        this.config = config;
        this.time = time;
        this.events = new WatchEvents(listener);
    }

    /** Starts the queries of {@code names}, in random order. */
    synchronized Watch open(Set<String> names) {
        names.stream().sorted().forEach(name -> services.add(randomness.below(services.size() + 1), name));
        assign();
        return this;
    }

    /** Applies the limit, which may have been lowered. */
    synchronized void checkLimit() {
        if (blockingQueries > agent.queryLimit.get()) {
            assign();
        }
    }

    private synchronized void reassign() {
        reassignmentScheduled = false;
        assign();
    }

    /** Decides which services get a blocking query, which are polled, and which are paused. */
    private void assign() {
        if (events.isOver()) {
            return;
        }
        int limit = agent.queryLimit.get();
        boolean allFit = services.size() <= limit;
        List<String> watched = new ArrayList<>(services);
        watched.sort(Comparator.comparing(service -> !hasBlockingQuery(service))); // Running queries are kept.
        if (!allFit) {
            String first = watched.get(0);
            watched.removeIf(service -> !events.isInUse(service));
            if (watched.isEmpty()) {
                watched.add(first); // One query shows whether the agent is up.
            }
        }
        blockingQueries = Math.min(watched.size(), limit);
        agent.queryLimit.running(blockingQueries);
        refusals.among(watched.size());
        pollNanos = Math.max(config.pollPeriod().toNanos(), (watched.size() - limit) * POLL_SPACING.toNanos());
        pauseAllExcept(Set.copyOf(watched));
        for (int i = 0; i < watched.size(); i++) {
            ensureQuery(watched.get(i), i >= limit);
        }
        if (!allFit && !reassignmentScheduled) {
            reassignmentScheduled = true;
            agent.later(REASSIGNMENT.toNanos(), this::reassign);
        }
    }

    private boolean hasBlockingQuery(String service) {
        ServiceQuery query = queries.get(service);
        return query != null && !query.isPolled();
    }

    private void pauseAllExcept(Set<String> watched) {
        for (String service : services) {
            if (!watched.contains(service)) {
                stop(queries.remove(service));
                events.paused(service);
            }
        }
    }

    private void ensureQuery(String service, boolean polled) {
        ServiceQuery before = queries.get(service);
        if (before != null && before.isPolled() == polled) {
            return;
        }
        stop(before);
        ServiceQuery query = new ServiceQuery(this, service, polled);
        queries.put(service, query);
        if (polled) {
            later((long) (pollNanos * randomness.unit()), query);
        } else {
            query.start();
        }
    }

    private void stop(@Nullable ServiceQuery query) {
        if (query != null) {
            query.stop();
            Call call = calls.get(query);
            if (call != null) {
                call.cancel();
            }
        }
    }

    /** Returns whether a blocking query has had a response, and has not failed since. */
    synchronized boolean isAgentUp() {
        return queries.values().stream().anyMatch(ServiceQuery::isEstablished);
    }

    /** Returns the period of polling, in nanoseconds. */
    long pollNanos() {
        return pollNanos;
    }

    /** Starts {@code query} after a pause. */
    void later(long nanos, ServiceQuery query) {
        if (!events.isOver()) {
            agent.later(nanos, query::start);
        }
    }

    /** Sends {@code request}, whose response {@code query} handles, unless the watch is over. */
    void send(ServiceQuery query, Catalog.Query request) {
        Duration wait =
                config.longPoll().multipliedBy(80 + randomness.below(21)).dividedBy(100);
        Call call = agent.query("watching", agent.get(catalog.urlOf(request, wait)));
        calls.put(query, call);
        if (events.isOver() || query.isStopped()) {
            calls.remove(query);
        } else {
            call.enqueue(query);
        }
    }

    void ended(ServiceQuery query) {
        calls.remove(query);
    }

    void answered(String service) {
        refusals.answered(service);
        events.alive();
        checkLimit(); // A fetch or a heartbeat may have been rejected.
    }

    void failed(Throwable cause) {
        end(cause instanceof RuntimeException e ? e : agent.broken("watching", cause));
    }

    private void end(RuntimeException cause) {
        events.end(cause);
        calls.values().forEach(Call::cancel);
    }

    @Override
    public void close() {
        events.close();
        calls.values().forEach(Call::cancel);
    }
}
