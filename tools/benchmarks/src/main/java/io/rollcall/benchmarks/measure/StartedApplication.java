package io.rollcall.benchmarks.measure;

import io.rollcall.benchmarks.machine.Delay;
import io.rollcall.time.TimeSource;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The startup cost of one application. Unlike elapsed time, CPU time and class counts are reliable on a busy machine.
 *
 * @param mainNanos the CPU time of the main thread when Spring Boot reports that the application has started
 * @param cpuNanos the CPU time of all threads when the application has started
 * @param classes the number of loaded classes when the application has started
 * @param discoveryNanos the time from the start of the process until callers discover the application
 */
record StartedApplication(double mainNanos, double cpuNanos, double classes, double discoveryNanos) {

    /**
     * Starts the application, waits until callers discover it, and stops it.
     *
     * @param isDiscovered tests whether callers have discovered the application on a given port
     * @param log the file that receives the application's output
     */
    static StartedApplication run(List<String> command, IntPredicate isDiscovered, Path log)
            throws IOException, InterruptedException {
        TimeSource time = TimeSource.system();
        long startNanos = time.nanoTime();
        try (SpringProcess application = SpringProcess.start(command, log)) {
            application.awaitStart();
            long pid = application.process().pid();
            // The process is suspended while its counters are read.
            long suspendNanos = time.nanoTime();
            runCommand("kill", "-STOP", Long.toString(pid));
            double mainNanos = readMainThreadCpuNanos(pid);
            Duration cpu = application.cpuTime();
            long classes = countLoadedClasses(pid);
            runCommand("kill", "-CONT", Long.toString(pid));
            startNanos += time.nanoTime() - suspendNanos;
            int port = application.awaitPort();
            while (!isDiscovered.test(port)) {
                Delay.sleep(Duration.ofMillis(5));
            }
            return new StartedApplication(mainNanos, cpu.toNanos(), classes, time.nanoTime() - startNanos);
        }
    }

    /**
     * Returns the CPU time of Java's main thread (see proc(5)). Java's main thread is the second thread of the process.
     * The first thread belongs to the launcher and only waits.
     */
    private static double readMainThreadCpuNanos(long pid) throws IOException {
        try (Stream<Path> threads = Files.list(Path.of("/proc", Long.toString(pid), "task"))) {
            Path mainThread = threads.sorted(Comparator.comparingLong(thread -> creationOrder(thread, pid)))
                    .skip(1)
                    .findFirst()
                    .orElseThrow();
            return Double.parseDouble(
                    Files.readString(mainThread.resolve("schedstat")).split(" ")[0]);
        }
    }

    /**
     * Returns a sort key for the creation order of a thread. Linux assigns thread ids sequentially, and wraps around at
     * the maximum id.
     */
    private static long creationOrder(Path thread, long pid) {
        long id = Long.parseLong(thread.getFileName().toString());
        return id < pid ? id + Integer.MAX_VALUE : id;
    }

    private static long countLoadedClasses(long pid) throws IOException {
        String jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
        String counters = runCommand(jcmd, Long.toString(pid), "PerfCounter.print");
        return extractNumber(counters, "java\\.cls\\.loadedClasses=(\\d+)")
                + extractNumber(counters, "java\\.cls\\.sharedLoadedClasses=(\\d+)");
    }

    private static String runCommand(String... command) throws IOException {
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        return new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    }

    private static long extractNumber(String text, String pattern) {
        Matcher matcher = Pattern.compile(pattern).matcher(text);
        if (!matcher.find()) {
            throw new IllegalStateException(pattern + ": not found in " + text);
        }
        return Long.parseLong(matcher.group(1));
    }
}
