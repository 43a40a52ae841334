package io.rollcall.benchmarks.bench;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import java.lang.management.ThreadMXBean;
import java.util.Collection;
import java.util.List;
import org.openjdk.jmh.infra.BenchmarkParams;
import org.openjdk.jmh.infra.IterationParams;
import org.openjdk.jmh.profile.InternalProfiler;
import org.openjdk.jmh.results.AggregationPolicy;
import org.openjdk.jmh.results.IterationResult;
import org.openjdk.jmh.results.ScalarResult;

/**
 * A JMH profiler that measures the CPU time of the benchmark threads per operation. Unlike elapsed time, CPU time does
 * not include the time in which other processes run. JMH reports the minimum of all iterations, because noise can only
 * increase the time.
 */
public final class WorkerTime implements InternalProfiler {
    /** The name of this profiler's result. */
    public static final String NAME = "worker.time.norm";

    private static final String WORKER_THREAD_NAME = "jmh-worker";
    private static final ThreadMXBean THREADS = ManagementFactory.getThreadMXBean();

    private long startCpuNanos;

    @Override
    public String getDescription() {
        return "CPU time of the benchmark threads";
    }

    @Override
    public void beforeIteration(BenchmarkParams benchmark, IterationParams iteration) {
        startCpuNanos = workerCpuNanos();
    }

    @Override
    public Collection<ScalarResult> afterIteration(
            BenchmarkParams benchmark, IterationParams iteration, IterationResult result) {
        double operations = Math.max(1, result.getMetadata().getAllOps());
        return List.of(new ScalarResult(
                NAME, (workerCpuNanos() - startCpuNanos) / operations, "ns/op", AggregationPolicy.MIN));
    }

    private static long workerCpuNanos() {
        long sum = 0;
        for (ThreadInfo thread : THREADS.getThreadInfo(THREADS.getAllThreadIds())) {
            if (thread != null && thread.getThreadName().contains(WORKER_THREAD_NAME)) {
                sum += THREADS.getThreadCpuTime(thread.getThreadId());
            }
        }
        return sum;
    }
}
