package io.rollcall.consul;

import io.rollcall.registry.RegistryException;
import io.rollcall.registry.RegistryException.Kind;
import io.rollcall.registry.ServiceView;
import io.rollcall.registry.internal.json.UnreadableException;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.ConnectException;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import okhttp3.Call;
import okhttp3.Callback;
import okhttp3.Response;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One service of a watch: a query is sent, its response is handled, and the next one is sent.
 *
 * <p><b>Concurrency.</b> There is one call at a time; passing the next one to OkHttp or to another thread publishes the
 * fields.
 */
final class ServiceQuery implements Callback {
    private static final Logger LOG = LoggerFactory.getLogger(ServiceQuery.class);
    /** A rejected query fails within this time. A query that has blocked for longer had a connection. */
    private static final Duration REJECTION_TIME = Duration.ofSeconds(2);

    private final BlockingQueries watch;
    private final String service;
    private final String operation;
    private final boolean polled;
    private final Pace pace = new Pace();
    private @Nullable ServiceView lastView;
    private Catalog.@Nullable Query query;
    private boolean needsConsistent;
    private long sentAt;
    private volatile boolean stopped;
    private volatile boolean established;

    /** @param polled whether the service is polled instead of having a blocking query */
    ServiceQuery(BlockingQueries watch, String service, boolean polled) {
        this.watch = watch;
        this.service = service;
        this.operation = "watching " + service;
        this.polled = polled;
    }

    /** Sends the next query. Never throws: after a pause nothing would notice. */
    void start() {
        try {
            Catalog.Query next = next();
            query = next;
            sentAt = watch.time.nanoTime();
            watch.send(this, next);
        } catch (RegistryException e) {
            watch.failed(e);
        } catch (RuntimeException | Error e) {
            slowDown(e);
        }
    }

    private Catalog.Query next() {
        ServiceView known = lastView;
        if (needsConsistent) {
            return watch.catalog.consistentQuery(service);
        }
        return isPolled() || known == null
                ? watch.catalog.query(service, null)
                : watch.catalog.queryAfter(service, known.revision());
    }

    boolean isPolled() {
        return polled;
    }

    /** Sends no further query, and ignores the failure of the current one. */
    void stop() {
        stopped = true;
    }

    boolean isStopped() {
        return stopped;
    }

    /** Returns whether this is a blocking query that the agent has responded to. */
    boolean isEstablished() {
        return established;
    }

    @Override
    public void onFailure(Call call, IOException e) {
        watch.ended(this);
        boolean mayBeRejection = watch.time.nanoTime() - sentAt < REJECTION_TIME.toNanos()
                && !call.isCanceled()
                && !(e instanceof ConnectException || e instanceof InterruptedIOException);
        established = false;
        if (mayBeRejection) {
            watch.agent.later(REJECTION_TIME.toNanos(), () -> checkRejection(e));
        } else if (!stopped) {
            watch.failed(e);
        }
    }

    /**
     * Consul 1.8 rejects a connection by closing it, and so does a proxy whose agent is down. Only the other queries
     * show the difference, once they have had time to get a response or to fail.
     */
    private void checkRejection(IOException e) {
        if (stopped) {
            return;
        }
        if (watch.isAgentUp()) {
            watch.agent.queryLimit.rejected();
            rejected(e);
        } else {
            watch.failed(e);
        }
    }

    /** Further failures only concern this service, unless the agent refuses others too. */
    @Override
    public void onResponse(Call call, Response response) {
        watch.ended(this);
        try (response) {
            AgentResponse received = AgentResponse.of(response);
            if (received.isSuccess()) {
                established = !polled;
                repeatAfter(handle(received));
            } else if (received.isConnectionLimit()) {
                rejected(watch.agent.refused(operation, received, Kind.INVALID));
            } else {
                refused(watch.agent.refused(operation, received, Kind.INVALID));
            }
        } catch (IOException | RuntimeException | Error e) {
            slowDown(e);
        }
    }

    /** The agent is up, so the other queries continue. Fetching this service instead would be rejected, too. */
    private void rejected(Exception e) {
        LOG.debug("{} is retried later.", operation, e);
        watch.checkLimit();
        repeatAfter(pace.afterFailure());
    }

    private void refused(RegistryException e) {
        if (watch.refusals.concernsOnly(service, e)) {
            slowDown(e);
        } else {
            watch.failed(e);
        }
    }

    /** Returns the pause before the next query, in nanoseconds. */
    private long handle(AgentResponse response) throws UnreadableException {
        Catalog.Query sent = Objects.requireNonNull(query);
        long took = watch.time.nanoTime() - sentAt;
        if (sent.index() == response.listIndex()) {
            watch.answered(service);
            watch.events.confirmed(service);
            return pace.afterNoChange(took);
        }
        Optional<ServiceView> view = view(sent, response);
        watch.answered(service);
        needsConsistent = view.isEmpty();
        return needsConsistent ? 0 : publish(view.get(), took);
    }

    private long publish(ServiceView view, long took) {
        ServiceView before = lastView;
        lastView = view;
        if (before == null || view.supersedes(before)) {
            watch.events.changed(view);
        } else {
            watch.events.confirmed(service);
        }
        boolean changed = before == null || !before.instances().equals(view.instances());
        return changed ? pace.afterChange(took) : pace.afterNoChange(took);
    }

    /** A list that is hidden shows nevertheless that the agent works. */
    private Optional<ServiceView> view(Catalog.Query sent, AgentResponse response) throws UnreadableException {
        try {
            return watch.catalog.view(operation, sent, response);
        } catch (RegistryException hidden) {
            watch.answered(service);
            throw hidden;
        }
    }

    /** The others are still watched. The next query is for the whole list. */
    private void slowDown(Throwable e) {
        if (stopped) {
            return;
        }
        lastView = null;
        RegistryException cause = e instanceof RegistryException known
                ? known
                : watch.agent.failures().broken(operation, e);
        if (!pace.isAfterFailure() && !(e instanceof RegistryException || e instanceof IOException)) {
            LOG.warn("{} failed and is repeated later; the others are still watched.", operation, e);
        }
        watch.events.serviceFailed(service, cause);
        repeatAfter(pace.afterFailure());
    }

    private void repeatAfter(long pauseNanos) {
        long untilPoll =
                isPolled() && !needsConsistent ? (long) (watch.pollNanos() * (0.8 + 0.4 * watch.randomness.unit())) : 0;
        long pause = Math.max(pauseNanos, untilPoll);
        if (pause > 0) {
            watch.later(pause, this);
        } else {
            start();
        }
    }
}
