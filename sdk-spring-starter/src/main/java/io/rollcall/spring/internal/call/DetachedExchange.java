package io.rollcall.spring.internal.call;

import io.rollcall.internal.timer.CallTimer;
import io.rollcall.loadbalancer.internal.concurrent.DaemonThreads;
import io.rollcall.loadbalancer.internal.text.DurationFormat;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.Authenticator;
import java.net.CookieHandler;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.springframework.http.client.ClientHttpRequest;
import org.springframework.http.client.ClientHttpRequestFactory;
import org.springframework.http.client.ClientHttpResponse;
import org.springframework.http.client.SimpleClientHttpRequestFactory;

/**
 * Enforces a timeout on HttpURLConnection, which ignores interrupts and waits forever. Another thread waits for the
 * response headers, and the caller abandons that thread at the timeout. This class is thread-safe.
 */
final class DetachedExchange {
    /** An abandoned thread stays until its connection ends. Above this limit, callers wait without a timeout. */
    private static final int MAX_THREADS = 256;

    private static final Executor THREADS = new ThreadPoolExecutor(
            0,
            MAX_THREADS,
            10,
            TimeUnit.SECONDS,
            new SynchronousQueue<>(),
            DaemonThreads.newIsolatedFactory("rollcall-exchange"));

    private DetachedExchange() {}

    /** Returns false if a request may run application code, which could need the caller's thread-locals. */
    static boolean supports(ClientHttpRequestFactory factory) {
        return factory.getClass() == SimpleClientHttpRequestFactory.class
                && CookieHandler.getDefault() == null
                && Authenticator.getDefault() == null;
    }

    /**
     * Executes {@code request}, on the calling thread if {@code timeout} is null.
     *
     * @param onAbandoned runs if the caller leaves while the other thread can still send the request
     */
    static ClientHttpResponse execute(ClientHttpRequest request, @Nullable Duration timeout, Runnable onAbandoned)
            throws IOException {
        if (timeout == null) {
            return request.execute();
        }
        CompletableFuture<ClientHttpResponse> result = new CompletableFuture<>();
        try {
            THREADS.execute(() -> exchange(request, result));
        } catch (RejectedExecutionException e) {
            return request.execute();
        }
        CallTimer.scheduleTimeout(result, timeout, () -> {
            onAbandoned.run();
            result.completeExceptionally(
                    new SocketTimeoutException("No response within " + DurationFormat.of(timeout)));
        });
        try {
            // Only a virtual thread can be interrupted while it waits for a socket.
            return Thread.currentThread().isVirtual() ? result.get() : result.join();
        } catch (InterruptedException e) {
            onAbandoned.run();
            result.cancel(false);
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted");
        } catch (ExecutionException | CompletionException e) {
            if (e.getCause() instanceof RuntimeException failure) {
                throw failure;
            }
            throw e.getCause() instanceof IOException failure ? failure : new IOException(e.getCause());
        }
    }

    private static void exchange(ClientHttpRequest request, CompletableFuture<ClientHttpResponse> result) {
        try {
            ClientHttpResponse response = request.execute();
            response.getStatusCode(); // After an upload, only this call waits for the response.
            if (!result.complete(response)) {
                response.getBody().close(); // Closing the response would read all of the body.
            }
        } catch (Throwable e) {
            result.completeExceptionally(e);
        }
    }
}
