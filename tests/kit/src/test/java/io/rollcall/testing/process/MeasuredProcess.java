package io.rollcall.testing.process;

import com.sun.management.ThreadMXBean;
import java.io.File;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A child JVM that reports the cost of its background threads, for the figures in performance.md. With
 * {@code -Drollcall.beside=FOLDER}, a second JVM runs the same program concurrently, with the build of that checkout.
 */
public final class MeasuredProcess implements AutoCloseable {
    private static final String COST_PREFIX = "cost: ";

    private final ChildProcess process;
    private final @Nullable ChildProcess otherProcess;

    /** The allocation and CPU time of one or more threads. */
    public record Cost(long bytes, long cpuNanos) {
        private static final Cost NONE = new Cost(0, 0);

        @Override
        public String toString() {
            return "%d KB and %.1f ms".formatted(bytes / 1_000, cpuNanos / 1e6);
        }
    }

    /** Starts {@code main}, which must call {@link #printCost} once. */
    public MeasuredProcess(Class<?> main, String... args) {
        String checkout = System.getProperty("rollcall.beside");
        otherProcess = checkout == null
                ? null
                : ChildProcess.start(main, List.of("-cp", classPathOf(Path.of(checkout))), args);
        process = ChildProcess.start(main, args);
    }

    /** Returns this JVM's class path, with the main code of {@code checkout}. */
    private static String classPathOf(Path checkout) {
        Path root = Path.of("").toAbsolutePath();
        while (!Files.isDirectory(root.resolve(".mvn"))) {
            root = root.getParent();
        }
        List<String> entries = List.of(System.getProperty("java.class.path").split(File.pathSeparator));
        if (entries.stream().anyMatch(entry -> entry.contains("/io/rollcall/"))) {
            throw new IllegalStateException("rollcall.beside cannot replace installed modules. Next: add -am.");
        }
        String localPrefix = root + "/";
        String otherPrefix = root.resolve(checkout) + "/";
        Stream<String> otherEntries = entries.stream()
                .map(entry -> entry.matches(".*(test-classes|-tests\\.jar|-fixtures\\.jar)")
                        ? entry
                        : entry.replace(localPrefix, otherPrefix));
        return String.join(File.pathSeparator, otherEntries.toList());
    }

    /** Waits until each JVM has printed a line that starts with {@code prefix}. */
    public void awaitLine(String prefix) {
        process.awaitLine(prefix);
        if (otherProcess != null) {
            otherProcess.awaitLine(prefix);
        }
    }

    /** Waits for the cost with this build, and prints the cost with each build. */
    public Cost awaitCost(String description) {
        Cost cost = readCost(process);
        String comparison = otherProcess == null ? "" : "; other build: " + readCost(otherProcess);
        System.out.println("Background cost of " + description + ": " + cost + comparison);
        return cost;
    }

    private static Cost readCost(ChildProcess child) {
        String[] words = child.awaitLine(COST_PREFIX).split(" ");
        return new Cost(Long.parseLong(words[1]), Long.parseLong(words[2]));
    }

    /** Runs {@code work} in the child, and prints what all other threads use meanwhile, divided by {@code count}. */
    public static void printCost(int count, Runnable work) {
        Map<Long, Cost> initialCosts = readOtherThreads();
        work.run();
        long bytes = 0;
        long cpuNanos = 0;
        for (Map.Entry<Long, Cost> thread : readOtherThreads().entrySet()) {
            Cost initialCost = initialCosts.getOrDefault(thread.getKey(), Cost.NONE);
            bytes += thread.getValue().bytes - initialCost.bytes;
            cpuNanos += thread.getValue().cpuNanos - initialCost.cpuNanos;
        }
        System.out.println(COST_PREFIX + bytes / count + " " + cpuNanos / count);
    }

    private static Map<Long, Cost> readOtherThreads() {
        ThreadMXBean threads = ManagementFactory.getPlatformMXBean(ThreadMXBean.class);
        Map<Long, Cost> costs = new HashMap<>();
        for (long id : threads.getAllThreadIds()) {
            Cost cost = new Cost(threads.getThreadAllocatedBytes(id), threads.getThreadCpuTime(id));
            boolean isAlive = cost.bytes >= 0 && cost.cpuNanos >= 0;
            if (isAlive && id != Thread.currentThread().threadId()) {
                costs.put(id, cost);
            }
        }
        return costs;
    }

    @Override
    public void close() {
        process.close();
        if (otherProcess != null) {
            otherProcess.close();
        }
    }
}
