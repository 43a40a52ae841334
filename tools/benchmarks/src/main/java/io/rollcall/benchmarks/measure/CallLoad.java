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
    private static final int BLOCK = 50;
    private static final RequestBody ORDER = RequestBody.create("an order", MediaType.get("text/plain"));

    private final Way fixed;
    private final Way balanced;
    private final Duration pause;
    private final TimeSource time = TimeSource.system();

    CallLoad(Way fixed, Way balanced) {
        this(fixed, balanced, Duration.ZERO);
    }

    private CallLoad(Way fixed, Way balanced, Duration pause) {
        this.fixed = fixed;
        this.balanced = balanced;
        this.pause = pause;
    }

    /** A client, and the requests that a caller sends with that client. */
    record Way(OkHttpClient client, List<Request> requests) {
        Way(OkHttpClient client, String... urls) {
            this(
                    client,
                    List.of(urls).stream()
                            .map(url -> new Request.Builder().url(url).build())
                            .toList());
        }

        /** Returns a copy that sends POST requests. */
        Way posting() {
            return new Way(
                    client,
                    requests.stream()
                            .map(request -> request.newBuilder().post(ORDER).build())
                            .toList());
        }

        void call(int turn) throws IOException {
            try (Response response =
                    client.newCall(requests.get(turn % requests.size())).execute()) {
                response.body().bytes();
            }
        }
    }

    /** Returns a copy that sends POST requests, and waits for {@code pause} before each request. */
    CallLoad posting(Duration pause) {
        return new CallLoad(fixed.posting(), balanced.posting(), pause);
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
    record Compared(Cost fixed, Cost balanced) {}

    /**
     * Makes {@code calls} plain calls and {@code calls} load-balanced calls, spread over {@code callers} concurrent
     * threads.
     */
    Compared run(int callers, int calls) throws InterruptedException, ExecutionException {
        Compared compared = new Compared(new Cost(), new Cost());
        Workers.run(callers, caller -> {
            for (int block = 0; block < 2 * calls / callers / BLOCK; block++) {
                if ((caller + block) % 2 == 0) {
                    block(fixed, compared.fixed);
                } else {
                    block(balanced, compared.balanced);
                }
            }
        });
        return compared;
    }

    private void block(Way way, Cost cost) throws IOException {
        long[] nanos = new long[BLOCK];
        Spent before = Spent.now();
        for (int i = 0; i < BLOCK; i++) {
            if (!pause.isZero()) {
                LockSupport.parkNanos(pause.toNanos());
            }
            long start = time.nanoTime();
            way.call(i);
            nanos[i] = time.nanoTime() - start;
        }
        Spent spent = Spent.now().since(before);
        LongStream.of(nanos).forEach(cost.latencies::add);
        cost.cpu.add(spent.cpuNanos() / BLOCK);
        cost.bytes.add(spent.bytes() / BLOCK);
    }
}
