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
    private final Action.Change until;
    private final InstanceQueries store;
    private final WaitingQueries waiting;
    private final Runnable respond;
    private XnioExecutor.@Nullable Key timer;
    private boolean done;

    WaitingExchange(
            HttpServerExchange exchange,
            Action.Change until,
            InstanceQueries store,
            WaitingQueries waiting,
            Runnable respond) {
        this.exchange = exchange;
        this.until = until;
        this.store = store;
        this.waiting = waiting;
        this.respond = respond;
    }

    /**
     * Responds when the change occurs or the timeout elapses. If too many queries are waiting, responds immediately.
     */
    void start() {
        exchange.dispatch(exchange.getIoThread(), () -> {
            if (!waiting.add(this)) {
                finish();
                return;
            }
            timer = exchange.getIoThread()
                    .executeAfter(this::finish, until.atMost().toMillis(), TimeUnit.MILLISECONDS);
            check();
        });
    }

    @Override
    public Collection<String> services() {
        return List.of(until.service() == null ? Waiters.ANY : until.service());
    }

    @Override
    public void wake() {
        later(this::check);
    }

    @Override
    public void end() {
        later(this::finish);
    }

    private void later(Runnable task) {
        try {
            exchange.getIoThread().execute(task);
        } catch (RejectedExecutionException serverHasStopped) {
            waiting.remove(this);
        }
    }

    private void check() {
        String service = until.service();
        long revision = service == null ? store.revision() : store.revision(service);
        if (revision > until.after()) {
            finish();
        }
    }

    private void finish() {
        if (done) {
            return;
        }
        done = true;
        waiting.remove(this);
        if (timer != null) {
            timer.remove();
        }
        Connectors.executeRootHandler(ignored -> respond.run(), exchange);
    }
}
