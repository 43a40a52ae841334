package io.rollcall.mock.fuzz;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * Counts the resources that a process could leak.
 *
 * @param descriptors the number of open files and sockets, or 0 if the system does not report it
 * @param threads the thread names, excluding the short-lived threads of the JDK's HTTP client and of Awaitility
 */
record ProcessCounts(long descriptors, List<String> threads) {
    private static final Path DESCRIPTORS = Path.of("/proc/self/fd");

    static ProcessCounts now() throws IOException {
        List<String> threads = Thread.getAllStackTraces().keySet().stream()
                .map(Thread::getName)
                .filter(name -> !name.startsWith("HttpClient-") && !name.startsWith("awaitility"))
                .sorted()
                .toList();
        if (!Files.isDirectory(DESCRIPTORS)) {
            return new ProcessCounts(0, threads);
        }
        try (Stream<Path> files = Files.list(DESCRIPTORS)) {
            return new ProcessCounts(files.count(), threads);
        }
    }

    boolean isAtMost(ProcessCounts other) {
        return descriptors <= other.descriptors && threads.size() <= other.threads.size();
    }
}
