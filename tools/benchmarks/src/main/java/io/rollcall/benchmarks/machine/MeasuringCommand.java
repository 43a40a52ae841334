package io.rollcall.benchmarks.machine;

import java.io.PrintWriter;
import java.util.concurrent.Callable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;
import tools.jackson.databind.json.JsonMapper;

/** A command that prints results and reports its progress. The exit code is 1 if a target is missed. */
public abstract class MeasuringCommand implements Callable<Integer> {
    @Spec
    @SuppressWarnings("NullAway.Init") // Picocli sets this field.
    private CommandSpec spec;

    @Option(names = "--json", description = "Also print the results as one line of JSON at the end.")
    private boolean json;

    /** Returns the writer for results. */
    protected final PrintWriter out() {
        return spec.commandLine().getOut();
    }

    /** Returns the writer for progress messages. */
    protected final PrintWriter err() {
        return spec.commandLine().getErr();
    }

    /** Finishes the output, and prints {@code result} as a line of JSON if {@code --json} is set. */
    protected final void finishOutput(Object result) {
        if (json) {
            out().println(JsonMapper.shared().writeValueAsString(result));
        }
        out().flush();
    }

    /** Returns an exception for invalid arguments, which causes exit code 2. */
    protected final ParameterException usageError(String message) {
        return new ParameterException(spec.commandLine(), message);
    }
}
