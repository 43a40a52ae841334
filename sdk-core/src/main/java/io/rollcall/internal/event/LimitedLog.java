package io.rollcall.internal.event;

import static java.util.stream.Collectors.joining;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.EnumMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.event.Level;

/**
 * Writes at most 30 lines of each level a minute, and then one warning about the lines that were left out. A minute
 * starts with its first line. Each level has its own limit, so INFO lines cannot displace a warning.
 *
 * <p><b>Concurrency.</b> This class is thread-safe. No method waits for the log.
 */
final class LimitedLog {
    private static final int MAX_LINES_PER_MINUTE = 30;
    private static final int MAX_SERVICES_IN_SUMMARY = 10;

    private final Logger log;
    private final Executor writer;
    private final Executor delayedExecutor;

    @GuardedBy("this")
    private final Map<String, Integer> omittedByService = new TreeMap<>();

    @GuardedBy("this")
    private final Map<Level, Integer> linesByLevel = new EnumMap<>(Level.class);

    /**
     * Creates a log.
     *
     * @param writer runs the tasks that call {@code log}
     * @param delayedExecutor runs each task after a delay of one minute
     */
    LimitedLog(Logger log, Executor writer, Executor delayedExecutor) {
        this.log = log;
        this.writer = writer;
        this.delayedExecutor = delayedExecutor;
    }

    void info(String service, String line) {
        if (log.isInfoEnabled()) {
            write(Level.INFO, service, () -> log.info(line));
        }
    }

    void warn(String service, String line) {
        if (log.isWarnEnabled()) {
            write(Level.WARN, service, () -> log.warn(line));
        }
    }

    private synchronized void write(Level level, String service, Runnable line) {
        if (linesByLevel.isEmpty()) {
            delayedExecutor.execute(this::finishMinute);
        }
        if (linesByLevel.merge(level, 1, Integer::sum) <= MAX_LINES_PER_MINUTE) {
            writer.execute(line);
        } else {
            omittedByService.merge(service, 1, Integer::sum);
        }
    }

    /** Reports the lines that were left out, if any, and resets the limit. */
    synchronized void finishMinute() {
        if (!omittedByService.isEmpty()) {
            String services = omittedByService.entrySet().stream()
                    .sorted(Map.Entry.<String, Integer>comparingByValue().reversed())
                    .limit(MAX_SERVICES_IN_SUMMARY)
                    .map(service -> service.getKey() + " (" + service.getValue() + ")")
                    .collect(joining(", "));
            int omittedCount = omittedByService.values().stream()
                    .mapToInt(Integer::intValue)
                    .sum();
            int unnamedCount = omittedByService.size() - MAX_SERVICES_IN_SUMMARY;
            String line = "Left out " + omittedCount + " of the last minute's lines, about " + services
                    + (unnamedCount > 0 ? " and " + unnamedCount + " more" : "");
            writer.execute(() -> log.warn(line));
        }
        omittedByService.clear();
        linesByLevel.clear();
    }
}
