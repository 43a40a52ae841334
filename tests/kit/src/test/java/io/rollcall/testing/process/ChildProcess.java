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
 * Runs another JVM or a script, to test faults of whole processes. The JVM uses this JVM's class path or a jar. A
 * test's {@code main} method prints {@link #READY} when it is ready. Other output can be read line by line.
 *
 * <p>{@link #suspend} and {@link #resume} need a POSIX system. Thread-safe.
 */
public final class ChildProcess implements AutoCloseable {
    /** The line that a child prints when it is ready. */
    public static final String READY = "ready";

    /** Long enough for a JVM to start on a busy machine and register 1,000 instances. */
    private static final Duration PROCESS_TIMEOUT = Duration.ofMinutes(3);

    private final List<String> lines = new CopyOnWriteArrayList<>();
    private final Process process;
    private final Thread reader;

    private ChildProcess(Process process) {
        this.process = process;
        this.reader = new Thread(this::readOutput, "child-" + process.pid());
        reader.setDaemon(true);
        reader.start();
    }

    /** Starts {@code main} with {@code args} and returns without waiting. */
    public static ChildProcess start(Class<?> main, String... args) {
        return start(main, List.of(), args);
    }

    /** Starts {@code main} with JVM options, such as a different class path, and returns without waiting. */
    public static ChildProcess start(Class<?> main, List<String> options, String... args) {
        List<String> jvmArguments = new ArrayList<>(List.of("-cp", System.getProperty("java.class.path")));
        jvmArguments.addAll(options);
        jvmArguments.add(main.getName());
        return start(jvmArguments, args);
    }

    /** Starts an executable jar with {@code args}, and does not wait for it. */
    public static ChildProcess startJar(Path jar, List<String> options, String... args) {
        List<String> jvmArguments = new ArrayList<>(options);
        jvmArguments.addAll(List.of("-jar", jar.toString()));
        return start(jvmArguments, args);
    }

    private static ChildProcess start(List<String> jvmArguments, String... args) {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx256m",
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-XX:-UsePerfData"));
        command.addAll(jvmArguments);
        command.addAll(List.of(args));
        return launch(command);
    }

    /** Starts a script with {@code args} and returns without waiting. Sets {@code JAVA_HOME} to the current JDK. */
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

    private void readOutput() {
        try (BufferedReader output = process.inputReader()) {
            for (String line = output.readLine(); line != null; line = output.readLine()) {
                lines.add(line);
            }
        } catch (IOException e) {
            lines.add("(reading failed: " + e.getMessage() + ")");
        }
    }

    /** Waits until the process has printed {@link #READY}. */
    public ChildProcess awaitReady() {
        awaitLine(READY);
        return this;
    }

    /** Waits for a line that starts with {@code prefix}, and returns the line. */
    public String awaitLine(String prefix) {
        try {
            await().atMost(PROCESS_TIMEOUT)
                    .until(() -> !reader.isAlive()
                            || linesStartingWith(prefix).findFirst().isPresent());
        } catch (ConditionTimeoutException e) {
            // The exception below includes the process's output.
        }
        return linesStartingWith(prefix)
                .findFirst()
                .orElseThrow(() -> new AssertionError("no line begins with \"" + prefix + "\"; the child "
                        + (process.isAlive() ? "runs" : "has ended") + " and printed " + lines));
    }

    private Stream<String> linesStartingWith(String prefix) {
        return lines.stream().filter(line -> line.startsWith(prefix));
    }

    /** Writes a line to the standard input of the process. */
    public void writeLine(String line) {
        try {
            process.outputWriter().append(line).append('\n').flush();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the lines that the process has printed so far. */
    public List<String> lines() {
        return List.copyOf(lines);
    }

    /** Returns the running child processes of this process. */
    public List<ProcessHandle> children() {
        return process.children().toList();
    }

    /** Returns whether the process is running. */
    public boolean isAlive() {
        return process.isAlive();
    }

    /** Sends SIGTERM. Output that the process prints before it exits can still be read. */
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

    /**
     * Waits for the process to exit and returns its exit code. After a signal, the code is 128 plus the signal number.
     */
    public int awaitExit() {
        try {
            if (!process.waitFor(PROCESS_TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
                throw new IllegalStateException(
                        "The child still runs after " + PROCESS_TIMEOUT + "; it printed " + lines);
            }
            reader.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
        return process.exitValue();
    }

    /** Kills the process and all its descendants. */
    @Override
    public void close() {
        process.descendants().forEach(ProcessHandle::destroyForcibly);
        kill();
        awaitExit();
    }
}
