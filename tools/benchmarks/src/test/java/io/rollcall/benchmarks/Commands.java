package io.rollcall.benchmarks;

import java.io.PrintWriter;
import java.io.StringWriter;

/** Runs a command line in this JVM. */
public final class Commands {
    private Commands() {}

    /** The exit code and output of a command. */
    public record CommandResult(int exitCode, String out, String err) {
        /** Returns the last line of the standard output. */
        public String lastLine() {
            return out.strip().substring(out.strip().lastIndexOf('\n') + 1);
        }
    }

    /** Runs the command with the given arguments. */
    public static CommandResult run(String... args) {
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        int exitCode = Main.commandLine()
                .setOut(new PrintWriter(out, true))
                .setErr(new PrintWriter(err, true))
                .execute(args);
        return new CommandResult(exitCode, out.toString(), err.toString());
    }
}
