package io.rollcall.benchmarks.measure;

import io.rollcall.benchmarks.machine.Samples;
import io.rollcall.benchmarks.machine.Spent;
import io.rollcall.benchmarks.machine.Workers;
import io.rollcall.time.TimeSource;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.LongStream;
import okhttp3.MediaType;
import okhttp3.OkHttpClient;
import okhttp3.Request;
import okhttp3.RequestBody;
import okhttp3.Response;

/**
 * Generates load with plain and load-balanced calls. Each caller alternates between a block of plain calls and a block
 * of load-balanced calls. Half of the callers start with plain calls, and half start with load-balanced calls.
 * Background load therefore affects both kinds of call equally. By default, callers do not wait between calls.
 */
final class CallLoad {
    private static final int BLOCK_SIZE = 50;
    private static final RequestBody POST_BODY = RequestBody.create("an order", MediaType.get("text/plain"));

    private final Workload fixed;
    private final Workload balanced;
    private final Duration delay;
    private final TimeSource time = TimeSource.system();

    CallLoad(Workload fixed, Workload balanced) {
        this(fixed, balanced, Duration.ZERO);
    }

    private CallLoad(Workload fixed, Workload balanced, Duration delay) {
        this.fixed = fixed;
        this.balanced = balanced;
        this.delay = delay;
    }

    /** A client, and the requests that a caller sends with that client. */
    record Workload(OkHttpClient client, List<Request> requests) {
        Workload(OkHttpClient client, String... urls) {
            this(
                    client,
                    List.of(urls).stream()
                            .map(url -> new Request.Builder().url(url).build())
                            .toList());
        }

        /** Returns a copy that sends POST requests. */
        Workload withPosts() {
            return new Workload(
                    client,
                    requests.stream()
                            .map(request -> request.newBuilder().post(POST_BODY).build())
                            .toList());
        }

        void call(int index) throws IOException {
            try (Response response =
                    client.newCall(requests.get(index % requests.size())).execute()) {
                response.body().bytes();
            }
        }
    }

    /** Returns a copy that sends POST requests, and waits for {@code delay} before each request. */
    CallLoad withPosts(Duration delay) {
        return new CallLoad(fixed.withPosts(), balanced.withPosts(), delay);
    }

    /**
     * The measurements for plain or load-balanced calls. Latency is recorded per call. The calling thread's CPU time
     * and allocation are recorded per block of calls.
     */
    record Cost(Samples latencies, Samples cpu, Samples bytes) {
        Cost() {
            this(new Samples(), new Samples(), new Samples());
        }
    }

    /** The costs of plain calls and of load-balanced calls. */
    record Comparison(Cost fixed, Cost balanced) {}

    /**
     * Makes {@code calls} plain calls and {@code calls} load-balanced calls, spread over {@code callers} concurrent
     * threads.
     */
    Comparison run(int callers, int calls) throws InterruptedException, ExecutionException {
        Comparison comparison = new Comparison(new Cost(), new Cost());
        Workers.run(callers, caller -> {
            for (int block = 0; block < 2 * calls / callers / BLOCK_SIZE; block++) {
                if ((caller + block) % 2 == 0) {
                    measureBlock(fixed, comparison.fixed);
                } else {
                    measureBlock(balanced, comparison.balanced);
                }
            }
        });
        return comparison;
    }

    private void measureBlock(Workload workload, Cost cost) throws IOException {
        long[] nanos = new long[BLOCK_SIZE];
        Spent initialUsage = Spent.now();
        for (int i = 0; i < BLOCK_SIZE; i++) {
            if (!delay.isZero()) {
                LockSupport.parkNanos(delay.toNanos());
            }
            long start = time.nanoTime();
            workload.call(i);
            nanos[i] = time.nanoTime() - start;
        }
        Spent usage = Spent.now().since(initialUsage);
        LongStream.of(nanos).forEach(cost.latencies::add);
        cost.cpu.add(usage.cpuNanos() / BLOCK_SIZE);
        cost.bytes.add(usage.bytes() / BLOCK_SIZE);
    }
}
