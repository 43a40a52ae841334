package io.rollcall.mock.internal.server;

import java.nio.channels.ClosedChannelException;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;

/**
 * Suppresses Undertow's startup banners. Also suppresses harmless stack traces that are caused by clients or by a
 * shutdown. Log levels and filters that the application has set take precedence.
 */
final class QuietLogs {
    /**
     * Keep strong references to the loggers, because java.util.logging loses a logger's level when the logger is
     * garbage collected.
     */
    private static final List<Logger> LOGGERS = List.of(
            Logger.getLogger("io.undertow"), Logger.getLogger("org.xnio"), Logger.getLogger("org.jboss.threads"));

    /**
     * The loggers that report Undertow's read errors. Each logger needs its own log filter, because java.util.logging
     * does not apply the filter of a parent logger.
     */
    private static final List<Logger> READ_ERROR_LOGGERS =
            List.of(Logger.getLogger("io.undertow.request.io"), Logger.getLogger("org.xnio.listener"));

    /**
     * The Undertow class that throws an exception on some malformed HTTP trailers. These exceptions are not logged,
     * because the class runs only for requests that Undertow has already rejected.
     */
    private static final String TRAILER_READER = "io.undertow.conduits.ChunkReader";

    private QuietLogs() {}

    static void apply() {
        for (Logger logger : LOGGERS) {
            if (logger.getLevel() == null) {
                logger.setLevel(Level.WARNING);
            }
        }
        for (Logger logger : READ_ERROR_LOGGERS) {
            if (logger.getFilter() == null) {
                logger.setFilter(logRecord -> !isCausedByShutdown(logRecord) && !isCausedByTrailers(logRecord));
            }
        }
    }

    /** Returns whether the log record comes from a connection that was interrupted by shutdown. */
    private static boolean isCausedByShutdown(LogRecord logRecord) {
        return logRecord.getThrown() instanceof ClosedChannelException
                || logRecord.getThrown() instanceof RejectedExecutionException;
    }

    private static boolean isCausedByTrailers(LogRecord logRecord) {
        return logRecord.getThrown() instanceof IllegalArgumentException failure
                && Arrays.stream(failure.getStackTrace())
                        .anyMatch(frame -> frame.getClassName().startsWith(TRAILER_READER));
    }
}
