package io.rollcall.spring.internal.call;

import io.rollcall.internal.timer.CallTimer;
import io.rollcall.loadbalancer.internal.concurrent.DaemonThreads;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.springframework.http.client.ClientHttpRequest;
import org.springframework.http.client.ClientHttpResponse;

/**
 * Enforces a timeout on HttpURLConnection, which ignores interrupts and waits forever. Another thread waits for the
 * response headers, and the caller abandons that thread at the timeout. This class is thread-safe.
 */
final class DetachedExchange {
    /** An abandoned thread stays until its connection ends. Above this limit, callers wait on their own threads. */
    private static final int MAX_THREADS = 256;

    private static final Executor THREADS = new ThreadPoolExecutor(
            0,
            MAX_THREADS,
            10,
            TimeUnit.SECONDS,
            new SynchronousQueue<>(),
            DaemonThreads.newIsolatedFactory("rollcall-exchange"),
            new ThreadPoolExecutor.CallerRunsPolicy());

    private DetachedExchange() {}

    /** Executes {@code request}, on the calling thread if {@code timeout} is null. */
    static ClientHttpResponse execute(ClientHttpRequest request, @Nullable Duration timeout) throws IOException {
        if (timeout == null) {
            return request.execute();
        }
        CompletableFuture<ClientHttpResponse> result = new CompletableFuture<>();
        CallTimer.scheduleTimeout(
                result, timeout, () -> result.completeExceptionally(new SocketTimeoutException("Read timed out")));
        THREADS.execute(() -> {
            try {
                ClientHttpResponse response = request.execute();
                response.getStatusCode(); // After an upload, only this call waits for the response.
                if (!result.complete(response)) {
                    response.getBody().close(); // Closing the response would read all of the body.
                }
            } catch (Throwable e) {
                result.completeExceptionally(e);
            }
        });
        try {
            return result.join();
        } catch (CompletionException e) {
            if (e.getCause() instanceof IOException failure) {
                throw failure;
            }
            throw e.getCause() instanceof RuntimeException failure ? failure : e;
        }
    }
}
