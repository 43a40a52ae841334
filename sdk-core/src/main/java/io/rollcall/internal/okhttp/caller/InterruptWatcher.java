package io.rollcall.internal.okhttp.caller;

import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import okhttp3.Call;
import okhttp3.MediaType;
import okhttp3.Response;
import okhttp3.ResponseBody;
import okio.Buffer;
import okio.BufferedSource;
import okio.ForwardingSource;
import okio.Okio;
import okio.Source;
import org.jspecify.annotations.Nullable;

/**
 * Cancels a call if the thread that waits for it is interrupted. An interrupt stops a call of the JDK's client, but it
 * does not wake a platform thread that is blocked in a plain socket. OkHttp uses such sockets for external hosts and
 * for some TLS connections. Java has no callback for an interrupt, so this class polls while any thread is waiting.
 *
 * <p><em>Concurrency:</em> thread-safe. A thread adds its call before it reads {@code scheduled}, and a poll clears
 * {@code scheduled} before it looks for calls. No call is therefore left without a poll.
 */
public final class InterruptWatcher {
    private static final long POLL_INTERVAL_NANOS = Duration.ofMillis(100).toNanos();

    private final ScheduledExecutorService scheduler;
    private final Map<Call, Thread> waitingThreads = new ConcurrentHashMap<>();
    private final AtomicBoolean scheduled = new AtomicBoolean();
    private volatile boolean closed;

    /** Blocks until the response headers arrive. */
    public interface Sender {
        Response send() throws IOException;
    }

    public InterruptWatcher(ScheduledExecutorService scheduler) {
        this.scheduler = scheduler;
    }

    /** Watches the current thread while {@code sender} runs, and later any thread that reads the response body. */
    public Response watch(Call call, Sender sender) throws IOException {
        Response response;
        watchCurrentThread(call);
        try {
            response = sender.send();
        } finally {
            waitingThreads.remove(call);
        }
        return response.newBuilder()
                .body(new WatchedBody(response.body(), call))
                .build();
    }

    /**
     * Cancels the calls that a thread is waiting for, and each call whose body is read later. OkHttp's dispatcher
     * cannot do that, because it forgets a call once the call has a response.
     */
    public void close() {
        closed = true;
        waitingThreads.keySet().forEach(Call::cancel);
    }

    private void watchCurrentThread(Call call) {
        waitingThreads.put(call, Thread.currentThread());
        schedulePoll();
    }

    private void schedulePoll() {
        if (scheduled.get() || scheduled.getAndSet(true)) {
            return;
        }
        try {
            scheduler.schedule(this::poll, POLL_INTERVAL_NANOS, TimeUnit.NANOSECONDS);
        } catch (RejectedExecutionException | OutOfMemoryError e) {
            scheduled.set(false); // The next call or read tries again.
        }
    }

    private void poll() {
        scheduled.set(false);
        if (!waitingThreads.isEmpty()) {
            schedulePoll();
        }
        waitingThreads.forEach((call, thread) -> {
            if (thread.isInterrupted() && waitingThreads.remove(call, thread)) {
                call.cancel();
            }
        });
    }

    private final class WatchedBody extends ResponseBody {
        private final ResponseBody body;
        private final BufferedSource source;

        WatchedBody(ResponseBody body, Call call) {
            this.body = body;
            this.source = Okio.buffer(new WatchedSource(body.source(), call));
        }

        @Override
        public @Nullable MediaType contentType() {
            return body.contentType();
        }

        @Override
        public long contentLength() {
            return body.contentLength();
        }

        @Override
        public BufferedSource source() {
            return source;
        }
    }

    private final class WatchedSource extends ForwardingSource {
        private final Call call;

        WatchedSource(Source body, Call call) {
            super(body);
            this.call = call;
        }

        @Override
        public long read(Buffer sink, long byteCount) throws IOException {
            watchCurrentThread(call);
            if (closed) {
                call.cancel();
            }
            try {
                return super.read(sink, byteCount);
            } finally {
                waitingThreads.remove(call);
            }
        }
    }
}
