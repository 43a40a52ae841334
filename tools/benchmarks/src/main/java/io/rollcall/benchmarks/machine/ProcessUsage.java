package io.rollcall.benchmarks.machine;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/**
 * What another JVM has used so far, apart from its JIT compiler. Only Linux reports single threads. Elsewhere, the CPU
 * time includes the compiler, and there are no wake-ups.
 *
 * @param cpuNanos the CPU time, including that of the garbage collector and of threads that have ended
 * @param wakeUps how often the threads that are still alive have waited
 */
public record ProcessUsage(long cpuNanos, long wakeUps) {
    /** The measured JVM needs this option, because the time of a compiler thread that has ended would count. */
    public static final String JVM_OPTION = "-XX:-UseDynamicNumberOfCompilerThreads";

    public static final ProcessUsage NONE = new ProcessUsage(0, 0);

    private static final String WAITS_KEY = "voluntary_ctxt_switches:";

    public static ProcessUsage of(Process process) throws IOException {
        Duration cpuTime = process.info().totalCpuDuration().orElseThrow();
        ProcessUsage usage = new ProcessUsage(cpuTime.toNanos(), 0);
        Path threads = Path.of("/proc", String.valueOf(process.pid()), "task");
        if (!Files.isDirectory(threads)) {
            return usage;
        }
        try (Stream<Path> folders = Files.list(threads)) {
            return folders.map(ProcessUsage::correctionFor).reduce(usage, ProcessUsage::plus);
        }
    }

    private static ProcessUsage correctionFor(Path thread) {
        try {
            List<String> status = Files.readAllLines(thread.resolve("status"));
            if (status.getFirst().contains("CompilerThre")) { // Linux truncates the name.
                String cpuNanos = Files.readString(thread.resolve("schedstat")).split(" ", 2)[0];
                return new ProcessUsage(-Long.parseLong(cpuNanos), 0);
            }
            long waits = status.stream()
                    .filter(line -> line.startsWith(WAITS_KEY))
                    .mapToLong(line ->
                            Long.parseLong(line.substring(WAITS_KEY.length()).strip()))
                    .sum();
            return new ProcessUsage(0, waits);
        } catch (IOException _) {
            return NONE; // The thread has just ended.
        }
    }

    public ProcessUsage plus(ProcessUsage other) {
        return new ProcessUsage(cpuNanos + other.cpuNanos, wakeUps + other.wakeUps);
    }

    public ProcessUsage since(ProcessUsage start) {
        return new ProcessUsage(cpuNanos - start.cpuNanos, wakeUps - start.wakeUps);
    }
}
