package io.rollcall.cli.demo;

import io.rollcall.cli.terminal.CommandFailedException;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Path;
import java.util.List;

/** A child process that runs one demo instance, so that the demo can kill the instance. */
record ChildProcess(Process process) implements AutoCloseable {
    /**
     * The name of the main class. A class literal would create a cyclic dependency between this package and the package
     * of the main class.
     */
    private static final String MAIN_CLASS = "io.rollcall.cli.Main";

    /** Starts {@link DemoInstanceCommand} with the same Java executable and class path as this process. */
    static ChildProcess start(String registry) {
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        List<String> command = List.of(
                java,
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-cp",
                System.getProperty("java.class.path"),
                MAIN_CLASS,
                "demo-instance",
                "--registry",
                registry);
        try {
            return new ChildProcess(new ProcessBuilder(command)
                    .redirectError(Redirect.DISCARD)
                    .redirectOutput(Redirect.DISCARD)
                    .start());
        } catch (IOException e) {
            throw new CommandFailedException(
                    "The process of " + DemoMember.KILLED.id() + " did not start: " + e.getMessage() + ". Next: run "
                            + java + " -version",
                    e);
        }
    }

    /** Kills the process forcibly, like {@code kill -9}. */
    void kill() {
        process.destroyForcibly();
    }

    @Override
    public void close() {
        kill();
        process.onExit().join();
    }
}
