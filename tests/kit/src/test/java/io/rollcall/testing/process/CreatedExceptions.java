package io.rollcall.testing.process;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordedEvent;
import jdk.jfr.consumer.RecordedFrame;
import jdk.jfr.consumer.RecordingFile;

/**
 * Uses the flight recorder to find the exceptions that Rollcall creates, even if they are never thrown. The recorder
 * sees all threads, so the test must be {@code @Isolated}.
 */
public final class CreatedExceptions {
    private static final int CALLS = 20;
    /** Class loading and background tasks create an occasional exception, which is no cost of each call. */
    private static final int MIN_COUNT = CALLS / 2;

    private CreatedExceptions() {}

    /** Repeats {@code call}, and counts the recurring exceptions by their type and origin. */
    public static Map<String, Integer> countDuring(Callable<?> call) throws Exception {
        call.call();
        Map<String, Integer> counts = new TreeMap<>();
        for (RecordedEvent event : recordExceptions(call)) {
            findOrigin(event)
                    .filter(origin -> origin.startsWith("io.rollcall."))
                    .ifPresent(origin ->
                            counts.merge(event.getClass("thrownClass").getName() + " at " + origin, 1, Integer::sum));
        }
        counts.values().removeIf(count -> count < MIN_COUNT);
        return counts;
    }

    private static List<RecordedEvent> recordExceptions(Callable<?> call) throws Exception {
        Path file = Files.createTempFile("exceptions", ".jfr");
        try (Recording recording = new Recording()) {
            recording.enable("jdk.JavaExceptionThrow").withStackTrace();
            recording.start();
            for (int i = 0; i < CALLS; i++) {
                call.call();
            }
            recording.stop();
            recording.dump(file);
            return RecordingFile.readAllEvents(file);
        } finally {
            Files.delete(file);
        }
    }

    /** Returns the innermost frame that belongs neither to the JDK nor to the constructor of an exception. */
    private static Optional<String> findOrigin(RecordedEvent event) {
        return Optional.ofNullable(event.getStackTrace()).stream()
                .flatMap(trace -> trace.getFrames().stream())
                .map(CreatedExceptions::formatFrame)
                .filter(frame -> !frame.matches("(java|jdk|sun)\\..*|.*(Exception|Error)\\.<init>.*"))
                .findFirst();
    }

    private static String formatFrame(RecordedFrame frame) {
        return frame.getMethod().getType().getName() + "." + frame.getMethod().getName() + ":" + frame.getLineNumber();
    }
}
