package io.rollcall.mock.internal.routes;

import io.rollcall.mock.internal.dialect.Action;
import io.rollcall.mock.internal.push.Waiters;
import io.rollcall.mock.internal.push.WaitingQueries;
import io.rollcall.mock.internal.store.InstanceQueries;
import io.undertow.server.Connectors;
import io.undertow.server.HttpServerExchange;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.xnio.XnioExecutor;

/**
 * A blocking query that waits for a change before it responds. All methods except {@link #wake} and {@link #end} run on
 * the I/O thread.
 */
final class WaitingExchange implements Waiters.Waiter {
    private final HttpServerExchange exchange;
    private final Action.Change awaitedChange;
    private final InstanceQueries store;
    private final WaitingQueries waitingQueries;
    private final Runnable respond;
    private XnioExecutor.@Nullable Key timer;
    private boolean done;

    WaitingExchange(
            HttpServerExchange exchange,
            Action.Change awaitedChange,
            InstanceQueries store,
            WaitingQueries waitingQueries,
            Runnable respond) {
        this.exchange = exchange;
        this.awaitedChange = awaitedChange;
        this.store = store;
        this.waitingQueries = waitingQueries;
        this.respond = respond;
    }

    /**
     * Responds when the change occurs or the timeout elapses. If too many queries are waiting, responds immediately.
     */
    void start() {
        exchange.dispatch(exchange.getIoThread(), () -> {
            if (!waitingQueries.add(this)) {
                finish();
                return;
            }
            timer = exchange.getIoThread()
                    .executeAfter(this::finish, awaitedChange.maxWait().toMillis(), TimeUnit.MILLISECONDS);
            finishIfChanged();
        });
    }

    @Override
    public Collection<String> services() {
        String service = awaitedChange.service();
        return List.of(service == null ? Waiters.ANY_SERVICE : WaitingQueries.keyOf(service));
    }

    @Override
    public void wake() {
        runOnIoThread(this::finishIfChanged);
    }

    @Override
    public void end() {
        runOnIoThread(this::finish);
    }

    private void runOnIoThread(Runnable task) {
        try {
            exchange.getIoThread().execute(task);
        } catch (RejectedExecutionException e) {
            waitingQueries.remove(this);
        }
    }

    private void finishIfChanged() {
        String service = awaitedChange.service();
        long lastRevision = awaitedChange.lastRevision();
        if (service == null
                ? store.revision() > lastRevision
                : store.spellings(service).stream().anyMatch(name -> store.revision(name) > lastRevision)) {
            finish();
        }
    }

    private void finish() {
        if (done) {
            return;
        }
        done = true;
        waitingQueries.remove(this);
        if (timer != null) {
            timer.remove();
        }
        Connectors.executeRootHandler(ignored -> respond.run(), exchange);
    }
}
