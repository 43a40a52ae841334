package io.rollcall.testing.process;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.fail;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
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
 * The process of a real registry, with a temporary folder of its own. It can be killed and started again; it ends with
 * this JVM at the latest. Not threadsafe.
 */
public final class ServerProcess implements AutoCloseable {
    /** A server on the JVM takes seconds, and more on a busy machine. */
    private static final Duration PATIENCE = Duration.ofMinutes(2);

    /** Linux' default; other systems begin higher. */
    private static final int FIRST_EPHEMERAL_PORT = 32_768;

    private final Supplier<Path> program;
    private final List<String> options = new ArrayList<>();
    private final Path folder;
    private final Thread onExit = new Thread(this::kill);
    private @Nullable Process process;

    /** Starts nothing yet. */
    public ServerProcess(Path program) {
        this(() -> program);
    }

    /** Starts nothing yet, and asks for {@code program} when it does: it may be a {@link Prerequisite}. */
    public ServerProcess(Supplier<Path> program) {
        this.program = program;
        try {
            this.folder = Files.createTempDirectory("rollcall-server-");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        Runtime.getRuntime().addShutdownHook(onExit);
    }

    /**
     * A port of the loopback address that is free now. The system gives it to nobody who asks for any port: a server
     * binds it seconds later, and a mock registry of another module's tests would answer in its place.
     */
    public static int freePort() {
        while (true) {
            int port = ThreadLocalRandom.current().nextInt(10_000, FIRST_EPHEMERAL_PORT);
            try (ServerSocket socket = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
                return socket.getLocalPort();
            } catch (BindException e) {
                continue; // It is taken.
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    /** Adds options for later starts. */
    public ServerProcess with(String... options) {
        this.options.addAll(List.of(options));
        return this;
    }

    /** The temporary folder, for its data. */
    public Path folder() {
        return folder;
    }

    /** Starts it. */
    public void launch() {
        List<String> command = new ArrayList<>(List.of(program.get().toString()));
        command.addAll(options);
        try {
            Files.createDirectories(folder); // A class that runs again after a failure has closed its server.
            process = Processes.start(new ProcessBuilder(command)
                    .redirectErrorStream(true)
                    .redirectOutput(ProcessBuilder.Redirect.appendTo(
                            folder.resolve("log").toFile())));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Waits until {@code isReady} returns true. It may throw until then. Fails at once if the process ends instead. */
    public void awaitReady(Callable<Boolean> isReady) {
        await("a server, see " + folder + "/log")
                .atMost(PATIENCE)
                .pollInterval((polls, before) -> Duration.ofMillis(Math.min(20 * polls, 200)))
                .ignoreExceptions()
                .until(() -> hasEnded() || isReady.call());
        if (hasEnded()) {
            fail("a server has ended: " + lastWords());
        }
    }

    /** The end of its log, which is deleted with its folder. */
    private String lastWords() {
        try {
            String log = Files.readString(folder.resolve("log"));
            return log.substring(Math.max(0, log.length() - 1_000));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private boolean hasEnded() {
        return process != null && !process.isAlive();
    }

    /** Whether it was started and has not ended. */
    public boolean isRunning() {
        Process running = process;
        return running != null && running.isAlive();
    }

    /** As kill -9 does. */
    public void kill() {
        Process running = process;
        if (running != null) {
            running.destroyForcibly().onExit().join();
        }
    }

    @Override
    public void close() {
        kill();
        Runtime.getRuntime().removeShutdownHook(onExit);
        try (Stream<Path> files = Files.walk(folder)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.deleteIfExists(file);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
