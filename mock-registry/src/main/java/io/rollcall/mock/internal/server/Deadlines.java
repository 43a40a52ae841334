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
    static final int MIN_BYTES_PER_SECOND = 64 * 1024;

    private final long timeoutMillis;

    public Deadlines(Duration timeout) {
        this.timeoutMillis = timeout.toMillis();
    }

    /**
     * Starts the timeout for the request body. Call this method after the request headers have arrived.
     *
     * @param onTimeout a task that sends an error response and closes the connection
     */
    public void startBodyTimer(HttpServerExchange exchange, Runnable onTimeout) {
        new Timer(exchange).start(() -> {
            if (!exchange.isRequestComplete() && !exchange.isResponseStarted()) {
                onTimeout.run();
            }
        });
    }

    /** Starts monitoring how fast the client reads the response. */
    public void startResponseTimer(HttpServerExchange exchange) {
        new Timer(exchange).scheduleProgressCheck(0);
    }

    /** Runs a task on the I/O thread after the timeout, unless the exchange has completed. */
    private final class Timer {
        private final HttpServerExchange exchange;
        private XnioExecutor.@Nullable Key key;

        private Timer(HttpServerExchange exchange) {
            this.exchange = exchange;
            exchange.addExchangeCompleteListener((completedExchange, next) -> {
                if (key != null) {
                    key.remove();
                }
                next.proceed();
            });
        }

        private void start(Runnable onTimeout) {
            try {
                key = exchange.getIoThread()
                        .executeAfter(
                                () -> {
                                    if (!exchange.isComplete()) {
                                        onTimeout.run();
                                    }
                                },
                                timeoutMillis,
                                TimeUnit.MILLISECONDS);
            } catch (RejectedExecutionException e) {
                IoUtils.safeClose(exchange.getConnection());
            }
        }

        private void scheduleProgressCheck(long previousBytesSent) {
            start(() -> {
                long bytesSent = exchange.getResponseBytesSent();
                if (bytesSent - previousBytesSent < MIN_BYTES_PER_SECOND * timeoutMillis / 1_000) {
                    IoUtils.safeClose(exchange.getConnection());
                } else {
                    scheduleProgressCheck(bytesSent);
                }
            });
        }
    }
}
