package io.rollcall.benchmarks.bench;

import java.lang.management.ManagementFactory;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.profile.GCProfiler;
import org.openjdk.jmh.results.Result;
import org.openjdk.jmh.results.RunResult;
import org.openjdk.jmh.runner.Runner;
import org.openjdk.jmh.runner.RunnerException;
import org.openjdk.jmh.runner.options.ChainedOptionsBuilder;
import org.openjdk.jmh.runner.options.OptionsBuilder;
import org.openjdk.jmh.runner.options.TimeValue;
import org.openjdk.jmh.runner.options.VerboseMode;

/**
 * Runs each benchmark case with JMH in separate JVMs.
 *
 * @param forks the number of JVMs, which run sequentially
 * @param warmUpIterations the number of 100 ms warm-up iterations. On a busy machine, the number is increased so that
 *     the JIT compiler can finish.
 * @param iterations the number of measured iterations. With many short iterations, some are likely to run without
 *     interference from other processes.
 * @param iterationMillis the duration of each measured iteration
 */
record Jmh(int forks, int warmUpIterations, int iterations, int iterationMillis) {
    static final Jmh FULL = new Jmh(5, 10, 20, 50);
    static final Jmh QUICK = new Jmh(1, 5, 12, 20);

    private static final int MAX_LOAD_PER_CPU = 5;

    /** The minimum time of one operation, and the bytes that the operation allocates. */
    record Cost(double nanos, double bytes) {}

    /**
     * Measures one case.
     *
     * @throws RunnerException if the benchmark fails
     */
    Cost measure(Case benchmark) throws RunnerException {
        RunResult result = new Runner(options(benchmark).build()).runSingle();
        double elapsedNanos = result.getPrimaryResult().getStatistics().getMin();
        return new Cost(
                Math.min(elapsedNanos, secondaryScore(result, WorkerTime.NAME)),
                secondaryScore(result, "gc.alloc.rate.norm"));
    }

    private ChainedOptionsBuilder options(Case benchmark) {
        ChainedOptionsBuilder options = new OptionsBuilder()
                .include("^" + benchmark.type().getName().replace(".", "\\.") + "\\." + benchmark.method() + "$")
                .param("n", Integer.toString(benchmark.n()))
                .mode(Mode.AverageTime)
                .timeUnit(TimeUnit.NANOSECONDS)
                .forks(forks)
                .warmupIterations((int) (warmUpIterations * loadPerCpu()))
                .warmupTime(TimeValue.milliseconds(100))
                .measurementIterations(iterations)
                .measurementTime(TimeValue.milliseconds(iterationMillis))
                .addProfiler(GCProfiler.class)
                .addProfiler(WorkerTime.class)
                // Disable background compilation, because on a busy machine the code could run interpreted for seconds.
                .jvmArgsAppend(
                        "-Xms512m",
                        "-Xmx512m",
                        "-XX:+UseSerialGC",
                        "-Xbatch",
                        "-Dcom.linecorp.armeria.warnNettyVersions=false")
                .shouldFailOnError(true)
                .verbosity(VerboseMode.SILENT);
        benchmark.params().forEach(options::param);
        return options;
    }

    /** Returns the load average per CPU, which is at least 1. */
    private static double loadPerCpu() {
        double load = ManagementFactory.getOperatingSystemMXBean().getSystemLoadAverage();
        return Math.min(
                MAX_LOAD_PER_CPU, Math.max(1, load / Runtime.getRuntime().availableProcessors()));
    }

    private static double secondaryScore(RunResult result, String name) {
        Result<?> secondaryResult = result.getSecondaryResults().get(name);
        return secondaryResult == null ? Double.NaN : secondaryResult.getScore();
    }
}
