package io.rollcall.benchmarks.measure;

import io.rollcall.benchmarks.machine.Samples;
import io.rollcall.benchmarks.machine.Spent;
import io.rollcall.benchmarks.machine.Workers;
import io.rollcall.benchmarks.measure.Consumption.Owner;
import io.rollcall.time.TimeSource;
import java.io.IOException;
import java.lang.management.CompilationMXBean;
import java.lang.management.ManagementFactory;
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
 * Generates load with a plain client, a load-balanced client, and a second plain client as a control. Each caller makes
 * a block of calls with each client in turn, so background load affects all clients equally. By default, callers do not
 * wait between calls.
 */
final class CallLoad {
    private static final int MAX_BLOCK_SIZE = 50;
    private static final CompilationMXBean COMPILER = ManagementFactory.getCompilationMXBean();
    private static final RequestBody POST_BODY = RequestBody.create("an order", MediaType.get("text/plain"));

    private final Workload fixed;
    private final Workload balanced;
    private final Workload control;
    private final Duration delay;
    private final int extraFrames;
    private final TimeSource time = TimeSource.system();

    CallLoad(Workload fixed, Workload balanced, Workload control) {
        this(fixed, balanced, control, Duration.ZERO, 0);
    }

    private CallLoad(Workload fixed, Workload balanced, Workload control, Duration delay, int extraFrames) {
        this.fixed = fixed;
        this.balanced = balanced;
        this.control = control;
        this.delay = delay;
        this.extraFrames = extraFrames;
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
        return new CallLoad(fixed.withPosts(), balanced.withPosts(), control.withPosts(), delay, extraFrames);
    }

    /** Returns a copy whose calls start {@code frames} deeper in the stack, which makes stack traces more expensive. */
    CallLoad withExtraFrames(int frames) {
        return new CallLoad(fixed, balanced, control, delay, frames);
    }

    /**
     * The measurements for one client. Latency is recorded per call, and the calling thread's CPU time and allocation
     * per block. The results are medians, because a few blocks take far more CPU time on a shared machine, whatever the
     * client.
     *
     * @param processCpuNanos the CPU time of all Java threads except the servers', recorded only for a single caller
     * @param processBytes the allocation of those threads
     */
    record Cost(Samples latencies, Samples cpuNanos, Samples bytes, Samples processCpuNanos, Samples processBytes) {
        Cost() {
            this(new Samples(), new Samples(), new Samples(), new Samples(), new Samples());
        }

        double cpuMicrosPerCall() {
            return cpuNanos.micros(0.5);
        }

        double bytesPerCall() {
            return bytes.percentile(0.5);
        }
    }

    /**
     * The costs of the three clients in one round.
     *
     * @param compilationPercent the time of the JIT compiler, relative to the duration of the round
     */
    record Round(Cost fixed, Cost balanced, Cost control, double compilationPercent) {}

    /** Makes about {@code calls} calls with each client, spread over {@code callers} concurrent threads. */
    Round run(int callers, int calls) throws InterruptedException, ExecutionException {
        List<Workload> workloads = List.of(fixed, balanced, control);
        List<Cost> costs = List.of(new Cost(), new Cost(), new Cost());
        int callsPerCaller = Math.max(1, calls / callers);
        int blockSize = Math.min(MAX_BLOCK_SIZE, callsPerCaller);
        int blocks = callsPerCaller / blockSize * workloads.size();
        long startNanos = time.nanoTime();
        long initialCompilationMillis = COMPILER.getTotalCompilationTime();
        Workers.run(callers, caller -> {
            for (int block = 0; block < blocks; block++) {
                int client = (caller + block) % workloads.size();
                if (callers == 1) {
                    measureBlockInAllThreads(workloads.get(client), blockSize, costs.get(client));
                } else {
                    measureBlock(workloads.get(client), blockSize, costs.get(client), extraFrames);
                }
            }
        });
        double elapsedMillis = (time.nanoTime() - startNanos) / 1e6;
        long compilationMillis = COMPILER.getTotalCompilationTime() - initialCompilationMillis;
        return new Round(costs.get(0), costs.get(1), costs.get(2), 100 * compilationMillis / elapsedMillis);
    }

    /** Needs a single caller. Otherwise, background threads such as timers work for several clients concurrently. */
    private void measureBlockInAllThreads(Workload workload, int calls, Cost cost) throws IOException {
        Consumption initialUsage = Consumption.snapshot();
        Spent callerUsage = measureBlock(workload, calls, cost, extraFrames);
        Consumption backgroundUsage = Consumption.snapshot().since(initialUsage);
        cost.processCpuNanos.add((callerUsage.cpuNanos() + backgroundUsage.nanos(Owner.CALLER)) / calls);
        cost.processBytes.add((callerUsage.bytes() + backgroundUsage.bytes(Owner.CALLER)) / calls);
    }

    private Spent measureBlock(Workload workload, int calls, Cost cost, int remainingFrames) throws IOException {
        if (remainingFrames > 0) {
            return measureBlock(workload, calls, cost, remainingFrames - 1);
        }
        long[] nanos = new long[calls];
        Spent initialUsage = Spent.now();
        for (int i = 0; i < calls; i++) {
            if (!delay.isZero()) {
                LockSupport.parkNanos(delay.toNanos());
            }
            long start = time.nanoTime();
            workload.call(i);
            nanos[i] = time.nanoTime() - start;
        }
        Spent usage = Spent.now().since(initialUsage);
        LongStream.of(nanos).forEach(cost.latencies::add);
        cost.cpuNanos.add(usage.cpuNanos() / calls);
        cost.bytes.add(usage.bytes() / calls);
        return usage;
    }
}
