package io.rollcall.cli;

import io.rollcall.cli.terminal.CommandFailedException;
import io.rollcall.loadbalancer.NoInstanceException;
import io.rollcall.mock.PortUnavailableException;
import io.rollcall.registry.RegistryException;
import io.rollcall.rules.RuleException;
import java.io.PrintWriter;
import java.util.stream.Collectors;
import picocli.CommandLine;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.UnmatchedArgumentException;

/** Prints the reason why a command failed as one line on standard error. */
final class FailureLine {
    private FailureLine() {}

    /** Reports invalid arguments and returns the exit code. */
    static int reportUsageError(ParameterException e, boolean debug) {
        CommandLine command = e.getCommandLine();
        print(command, withNextStep(e, command), e, debug);
        UnmatchedArgumentException.printSuggestions(e, command.getErr());
        return ExitCode.USAGE;
    }

    /** Reports an exception from a running command and returns the exit code. */
    static int reportExecutionError(Exception e, CommandLine command, boolean debug) {
        if (e instanceof IllegalArgumentException) {
            print(command, withNextStep(e, command), e, debug);
            return ExitCode.USAGE;
        }
        print(command, isExpected(e) ? String.valueOf(e.getMessage()) : describeUnexpected(e), e, debug);
        return ExitCode.SOFTWARE;
    }

    private static boolean isExpected(Exception e) {
        return e instanceof CommandFailedException
                || e instanceof RegistryException
                || e instanceof NoInstanceException
                || e instanceof PortUnavailableException
                || e instanceof RuleException;
    }

    private static String describeUnexpected(Exception e) {
        return "unexpected " + e.getClass().getSimpleName() + ": " + e.getMessage()
                + ". Next: run the command again with --debug";
    }

    private static void print(CommandLine command, String message, Exception e, boolean debug) {
        PrintWriter err = command.getErr();
        err.println("rollcall: " + message.lines().map(String::strip).collect(Collectors.joining("; ")));
        if (debug) {
            e.printStackTrace(err);
        }
        err.flush();
    }

    /** Appends a pointer to the command's help, unless the message already suggests a next step. */
    private static String withNextStep(Exception e, CommandLine command) {
        String message = String.valueOf(e.getMessage());
        return message.contains("Next: ")
                ? message
                : message + ". Next: " + command.getCommandSpec().qualifiedName() + " --help";
    }
}
