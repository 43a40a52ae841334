package io.rollcall.benchmarks.measure;

import io.rollcall.time.TimeSource;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The cost of one application until its first response. Unlike elapsed time, the class count is reliable on a busy
 * machine.
 *
 * @param mainNanos the CPU time of the main thread
 * @param cpuNanos the CPU time of all threads
 * @param classes the number of loaded classes
 * @param elapsedNanos the time since the start of the process
 */
record StartedApplication(double mainNanos, double cpuNanos, double classes, double elapsedNanos) {

    /** Starts the application, sends it a GET for {@code path}, and stops it. Its log is written to {@code folder}. */
    static StartedApplication run(Path folder, Path jar, List<String> options, String path)
            throws IOException, InterruptedException {
        TimeSource time = TimeSource.system();
        long startNanos = time.nanoTime();
        try (SpringProcess application = SpringProcess.start(folder, jar.toString(), options)) {
            application.awaitStart();
            application.get(application.awaitPort(), path);
            long elapsedNanos = time.nanoTime() - startNanos;
            long pid = application.process().pid();
            runCommand("kill", "-STOP", Long.toString(pid)); // The counters must not change while they are read.
            return new StartedApplication(
                    readMainThreadCpuNanos(pid),
                    application.cpuTime().toNanos(),
                    countLoadedClasses(pid),
                    elapsedNanos);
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
