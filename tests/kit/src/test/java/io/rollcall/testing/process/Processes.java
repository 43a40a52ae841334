package io.rollcall.testing.process;

import java.io.IOException;

/** Starts processes for tests, unless the build forbids processes, as {@code mvn verify} does. */
final class Processes {

    private Processes() {}

    static Process start(ProcessBuilder process) throws IOException {
        if ("false".equals(System.getProperty("tests.processes"))) {
            throw new IllegalStateException(
                    "This test starts " + process.command().get(0)
                            + ", but mvn verify allows no processes. Next: annotate the test with @Tag(\"process\").");
        }
        return process.start();
    }
}
