package io.rollcall.testing.process;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.fail;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Runs a real registry as a process, with its own temporary folder. The process can be killed and restarted, and it
 * stops when this JVM exits. Not thread-safe.
 */
public final class ServerProcess implements AutoCloseable {
    /** Nacos needs 20 s of CPU time to start, and four servers may start while other modules are built. */
    private static final Duration STARTUP_TIMEOUT = Duration.ofMinutes(5);

    /** The default on Linux. Other systems start at a higher port. */
    static final int FIRST_EPHEMERAL_PORT = 32_768;

    private final Supplier<Path> program;
    private final List<String> options = new ArrayList<>();
    private final Path folder;
    private final Thread shutdownHook = new Thread(this::kill);
    private @Nullable Process process;

    /** Creates the server without starting it. */
    public ServerProcess(Path program) {
        this(() -> program);
    }

    /**
     * Creates the server without starting it. Resolves {@code program}, which may be a {@link Prerequisite}, at
     * startup.
     */
    public ServerProcess(Supplier<Path> program) {
        this.program = program;
        try {
            this.folder = Files.createTempDirectory("rollcall-server-");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        Runtime.getRuntime().addShutdownHook(shutdownHook);
    }

    /**
     * Returns a free loopback port that no other test gets while this JVM runs. The port is outside the ephemeral
     * range, because the system could assign an ephemeral port to a mock registry before the server binds it.
     */
    public static int freePort() {
        while (true) {
            int port = ThreadLocalRandom.current().nextInt(10_000, FIRST_EPHEMERAL_PORT);
            if (PortReservations.tryReserve(port)) {
                return port;
            }
        }
    }

    /** Adds options for later starts. */
    public ServerProcess with(String... options) {
        this.options.addAll(List.of(options));
        return this;
    }

    /** Returns the temporary folder for the server's data. */
    public Path folder() {
        return folder;
    }

    /** Starts the process without waiting. */
    public void launch() {
        List<String> command = new ArrayList<>(List.of(program.get().toString()));
        command.addAll(options);
        try {
            Files.createDirectories(folder); // Missing if a failed test class closed this server and is rerun.
            process = Processes.start(new ProcessBuilder(command)
                    .redirectErrorStream(true)
                    .redirectOutput(ProcessBuilder.Redirect.appendTo(
                            folder.resolve("log").toFile())));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Waits until {@code isReady} returns true, ignoring its exceptions. Fails immediately if the process exits. */
    public void awaitReady(Callable<Boolean> isReady) {
        await("a server, see " + folder + "/log")
                .atMost(STARTUP_TIMEOUT)
                .pollInterval((polls, previousInterval) -> Duration.ofMillis(Math.min(20 * polls, 200)))
                .ignoreExceptions()
                .until(() -> hasExited() || isReady.call());
        if (hasExited()) {
            fail("a server has ended: " + readLogTail());
        }
    }

    /** Returns the end of the log for error messages, because the log is deleted with the folder. */
    private String readLogTail() {
        try {
            String log = Files.readString(folder.resolve("log"));
            return log.substring(Math.max(0, log.length() - 1_000));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private boolean hasExited() {
        return process != null && !process.isAlive();
    }

    /** Returns whether the process is running. */
    public boolean isRunning() {
        Process currentProcess = process;
        return currentProcess != null && currentProcess.isAlive();
    }

    /** Kills the process, like {@code kill -9}. */
    public void kill() {
        Process currentProcess = process;
        if (currentProcess != null) {
            currentProcess.destroyForcibly().onExit().join();
        }
    }

    @Override
    public void close() {
        kill();
        Runtime.getRuntime().removeShutdownHook(shutdownHook);
        try (Stream<Path> files = Files.walk(folder)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.deleteIfExists(file);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
