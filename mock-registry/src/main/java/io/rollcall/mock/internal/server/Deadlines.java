package io.rollcall.mock.internal.server;

import io.undertow.server.HttpServerExchange;
import java.time.Duration;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.xnio.IoUtils;
import org.xnio.XnioExecutor;

/** Closes the connection if a client sends a request body or reads a response too slowly. Immutable. */
public final class Deadlines {
    /** The minimum rate at which a client must read a response, averaged over one timeout period. */
    static final int BYTES_PER_SECOND = 64 * 1024;

    private final long millis;

    public Deadlines(Duration timeout) {
        this.millis = timeout.toMillis();
    }

    /**
     * Starts the timeout for the request body. Call this method after the request headers have arrived.
     *
     * @param whenLate a task that sends an error response and closes the connection
     */
    public void awaitBody(HttpServerExchange exchange, Runnable whenLate) {
        new Timer(exchange).start(() -> {
            if (!exchange.isRequestComplete() && !exchange.isResponseStarted()) {
                whenLate.run();
            }
        });
    }

    /** Starts monitoring how fast the client reads the response. */
    public void awaitResponse(HttpServerExchange exchange) {
        new Timer(exchange).awaitProgress(0);
    }

    /** Runs a task on the I/O thread after the timeout, unless the exchange has completed. */
    private final class Timer {
        private final HttpServerExchange exchange;
        private XnioExecutor.@Nullable Key key;

        private Timer(HttpServerExchange exchange) {
            this.exchange = exchange;
            exchange.addExchangeCompleteListener((done, next) -> {
                if (key != null) {
                    key.remove();
                }
                next.proceed();
            });
        }

        private void start(Runnable whenLate) {
            try {
                key = exchange.getIoThread()
                        .executeAfter(
                                () -> {
                                    if (!exchange.isComplete()) {
                                        whenLate.run();
                                    }
                                },
                                millis,
                                TimeUnit.MILLISECONDS);
            } catch (RejectedExecutionException serverHasStopped) {
                IoUtils.safeClose(exchange.getConnection());
            }
        }

        private void awaitProgress(long sentBefore) {
            start(() -> {
                long sent = exchange.getResponseBytesSent();
                if (sent - sentBefore < BYTES_PER_SECOND * millis / 1_000) {
                    IoUtils.safeClose(exchange.getConnection());
                } else {
                    awaitProgress(sent);
                }
            });
        }
    }
}
