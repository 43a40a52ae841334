package io.rollcall.testing.process;

import static org.awaitility.Awaitility.await;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.awaitility.core.ConditionTimeoutException;

/**
 * Another JVM with this one's class path or that of a jar, or a script, for faults of whole processes. A {@code main}
 * of the tests prints {@link #READY} when it is ready; other output can be read line by line.
 *
 * <p>Needs a POSIX system for {@link #suspend} and {@link #resume}. Threadsafe.
 */
public final class ChildProcess implements AutoCloseable {
    /** The line that a child prints when it is ready. */
    public static final String READY = "ready";

    /** A JVM that starts on a busy machine, and registers a thousand instances. */
    private static final Duration PATIENCE = Duration.ofMinutes(3);

    private final List<String> lines = new CopyOnWriteArrayList<>();
    private final Process process;
    private final Thread reader;

    private ChildProcess(Process process) {
        this.process = process;
        this.reader = new Thread(this::read, "child-" + process.pid());
        reader.setDaemon(true);
        reader.start();
    }

    /** Starts {@code main} with {@code args}, and does not wait for it. */
    public static ChildProcess start(Class<?> main, String... args) {
        return start(main, List.of(), args);
    }

    /** The same with options for Java, such as another class path. */
    public static ChildProcess start(Class<?> main, List<String> options, String... args) {
        List<String> what = new ArrayList<>(List.of("-cp", System.getProperty("java.class.path")));
        what.addAll(options);
        what.add(main.getName());
        return start(what, args);
    }

    /** Starts an executable jar with {@code args}, and does not wait for it. */
    public static ChildProcess startJar(Path jar, List<String> options, String... args) {
        List<String> what = new ArrayList<>(options);
        what.addAll(List.of("-jar", jar.toString()));
        return start(what, args);
    }

    private static ChildProcess start(List<String> what, String... args) {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx256m",
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-XX:-UsePerfData"));
        command.addAll(what);
        command.addAll(List.of(args));
        return launch(command);
    }

    /** Starts a script with {@code args} and this Java as its {@code JAVA_HOME}, and does not wait for it. */
    public static ChildProcess startScript(Path script, String... args) {
        List<String> command = new ArrayList<>(List.of(script.toString()));
        command.addAll(List.of(args));
        return launch(command);
    }

    private static ChildProcess launch(List<String> command) {
        ProcessBuilder process = new ProcessBuilder(command).redirectErrorStream(true);
        process.environment().put("JAVA_HOME", System.getProperty("java.home"));
        try {
            return new ChildProcess(Processes.start(process));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void read() {
        try (BufferedReader output = process.inputReader()) {
            for (String line = output.readLine(); line != null; line = output.readLine()) {
                lines.add(line);
            }
        } catch (IOException e) {
            lines.add("(reading failed: " + e.getMessage() + ")");
        }
    }

    /** Waits until it has printed {@link #READY}. */
    public ChildProcess awaitReady() {
        awaitLine(READY);
        return this;
    }

    /** Waits for a line with this beginning, and returns it. */
    public String awaitLine(String beginning) {
        try {
            await().atMost(PATIENCE)
                    .until(() ->
                            !reader.isAlive() || line(beginning).findFirst().isPresent());
        } catch (ConditionTimeoutException late) {
            // Shows the output below.
        }
        return line(beginning)
                .findFirst()
                .orElseThrow(() -> new AssertionError("no line begins with \"" + beginning + "\"; the child "
                        + (process.isAlive() ? "runs" : "has ended") + " and printed " + lines));
    }

    private Stream<String> line(String beginning) {
        return lines.stream().filter(line -> line.startsWith(beginning));
    }

    /** The output so far. */
    public List<String> lines() {
        return List.copyOf(lines);
    }

    /** The processes that it started and that run. */
    public List<ProcessHandle> children() {
        return process.children().toList();
    }

    /** Whether it runs. */
    public boolean isAlive() {
        return process.isAlive();
    }

    /** Sends SIGTERM. Output until its end can still be read. */
    public void terminate() {
        signal("-TERM");
    }

    /** Sends SIGKILL. */
    public void kill() {
        process.destroyForcibly();
    }

    /** Sends SIGSTOP. */
    public void suspend() {
        signal("-STOP");
    }

    /** Sends SIGCONT. */
    public void resume() {
        signal("-CONT");
    }

    private void signal(String signal) {
        try {
            int code = new ProcessBuilder("kill", signal, Long.toString(process.pid()))
                    .start()
                    .waitFor();
            if (code != 0) {
                throw new IllegalStateException("kill " + signal + " ended with " + code);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }

    /** Waits for its end, and returns its exit code: 128 plus the signal's number if a signal ended it. */
    public int awaitExit() {
        try {
            if (!process.waitFor(PATIENCE.toSeconds(), TimeUnit.SECONDS)) {
                throw new IllegalStateException("The child still runs after " + PATIENCE + "; it printed " + lines);
            }
            reader.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
        return process.exitValue();
    }

    /** Kills it if it still runs, and what it started. */
    @Override
    public void close() {
        process.descendants().forEach(ProcessHandle::destroyForcibly);
        kill();
        awaitExit();
    }
}
