package io.rollcall.benchmarks.measure;

import io.rollcall.benchmarks.experiment.MeasuredValue;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A caller in a child process, which prints one number per line.
 *
 * @param otherCaller the same caller with the SDK of another build, or null
 */
record CallerProcesses(Process caller, @Nullable Process otherCaller) {
    /** Runs {@code command} with this build, and with the build in {@code otherCheckout} unless that is null. */
    static CallerProcesses start(List<String> command, @Nullable Path otherCheckout) throws IOException {
        Process otherCaller = otherCheckout == null ? null : startProcess(withSdkOf(otherCheckout, command));
        return new CallerProcesses(startProcess(command), otherCaller);
    }

    /** Puts the libraries of the other build's CLI first, because they include the Eureka backend. */
    private static List<String> withSdkOf(Path checkout, List<String> localCommand) throws IOException {
        Path libraries = checkout.resolve("tools/cli/target/lib");
        if (!Files.isDirectory(libraries)) {
            throw new IOException(libraries + ": not found. Next: run ./rollcall --help in that checkout.");
        }
        List<String> command = new ArrayList<>(localCommand);
        int classPathIndex = command.indexOf("-cp") + 1;
        command.set(classPathIndex, libraries + "/*" + File.pathSeparator + command.get(classPathIndex));
        return command;
    }

    private static Process startProcess(List<String> command) throws IOException {
        return new ProcessBuilder(command)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
    }

    /** Closes the callers' standard input. */
    void closeInput() throws IOException {
        caller.getOutputStream().close();
        if (otherCaller != null) {
            otherCaller.getOutputStream().close();
        }
    }

    /** Waits for the caller's next number. The other caller's number is the baseline. */
    MeasuredValue readFigure(String name, String unit) throws IOException {
        MeasuredValue value = MeasuredValue.reported(name, readNumber(caller), unit);
        return otherCaller == null ? value : value.withBaseline(readNumber(otherCaller));
    }

    private static double readNumber(Process caller) throws IOException {
        String line = caller.inputReader().readLine();
        if (line == null) {
            throw new IOException("A caller failed. It has printed the cause.");
        }
        return Double.parseDouble(line);
    }
}
