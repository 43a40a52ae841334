package io.rollcall.kubernetes;

import java.io.IOException;
import java.util.Locale;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import okhttp3.Call;
import okhttp3.Request;
import okhttp3.RequestBody;
import okhttp3.Response;

/** Starts a call every 25 ms until it is closed. Every second call is a POST. This class is thread-safe. */
final class ConstantCaller implements AutoCloseable {
    private final Call.Factory http;
    private final Tally tally;
    private final ScheduledExecutorService pacer = Executors.newSingleThreadScheduledExecutor();
    private final ExecutorService threads = Executors.newCachedThreadPool();

    /** Counts completed calls. This class is thread-safe. */
    static final class Tally {
        private final AtomicInteger calls = new AtomicInteger();
        private final AtomicInteger failures = new AtomicInteger();

        int calls() {
            return calls.get();
        }

        int failures() {
            return failures.get();
        }

        @Override
        public String toString() {
            return String.format(Locale.ROOT, "%,d of %,d", failures(), calls());
        }
    }

    ConstantCaller(Call.Factory http, String url, Tally tally) {
        this.http = http;
        this.tally = tally;
        Request get = new Request.Builder().url(url).build();
        Request post = get.newBuilder().post(RequestBody.create(new byte[1])).build();
        pacer.scheduleAtFixedRate(() -> threads.execute(() -> call(get)), 0, 50, TimeUnit.MILLISECONDS);
        pacer.scheduleAtFixedRate(() -> threads.execute(() -> call(post)), 25, 50, TimeUnit.MILLISECONDS);
    }

    private void call(Request request) {
        try (Response response = http.newCall(request).execute()) {
            response.body().bytes();
            tally.failures.addAndGet(response.isSuccessful() ? 0 : 1);
        } catch (IOException e) {
            tally.failures.incrementAndGet();
        }
        tally.calls.incrementAndGet();
    }

    /** Waits for the calls in progress. */
    @Override
    public void close() throws IOException {
        pacer.shutdownNow();
        threads.shutdown();
        try {
            threads.awaitTermination(1, TimeUnit.MINUTES);
        } catch (InterruptedException e) {
            throw new IOException(e);
        }
    }
}
