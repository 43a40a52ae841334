package io.rollcall.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.rollcall.cli.demo.DemoCommand;
import io.rollcall.cli.demo.DemoInstanceCommand;
import io.rollcall.cli.terminal.EscapeCodes;
import io.rollcall.cli.terminal.LogLevel;
import java.io.PrintWriter;
import java.time.Duration;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Help;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.ScopeType;

/** The entry point of the command line. */
@Command(
        name = "rollcall",
        description = "Registers and discovers services, and load balances calls to them.",
        subcommands = {
            DemoCommand.class,
            DemoInstanceCommand.class,
            RegistryCommand.class,
            RelayCommand.class,
            ServicesCommand.class,
            LanesCommand.class,
            InstancesCommand.class,
            CompareCommand.class,
            WatchCommand.class,
            GossipCommand.class,
            RegisterCommand.class,
            CallCommand.class,
            ExplainCommand.class,
            WasmCommand.class
        },
        versionProvider = Version.class,
        sortOptions = false,
        usageHelpAutoWidth = true,
        footer = {
            "%nOnly in Rollcall's repository, with ./rollcall:",
            "  bench, measure   Benchmark the load balancer, end-to-end calls and registries.",
            "  simulate, soak   Simulate deployments, or run a soak test with random faults.",
            "",
            "Start with: rollcall demo"
        })
public final class Main {
    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            scope = ScopeType.INHERIT,
            description = "Show this help.")
    @SuppressWarnings("unused") // Read by picocli.
    private boolean help;

    @Option(
            names = {"-V", "--version"},
            versionHelp = true,
            description = "Show the version.")
    @SuppressWarnings("unused") // Read by picocli.
    private boolean version;

    @Option(names = "--debug", scope = ScopeType.INHERIT, description = "Show stack traces and debug logs.")
    private boolean debug;

    private Main() {}

    /** Runs the command given in {@code args} and exits with its exit code. */
    public static void main(String[] args) {
        PrintWriter out = new PrintWriter(System.out, true, UTF_8);
        PrintWriter err = new PrintWriter(System.err, true, UTF_8);
        System.exit(run(out, err, args));
    }

    /**
     * Runs the command given in {@code args}.
     *
     * @return 0 on success, 1 on failure, or 2 if the arguments are invalid
     */
    static int run(PrintWriter out, PrintWriter err, String... args) {
        Main main = new Main();
        int code = new CommandLine(main)
                .setOut(out)
                .setErr(err)
                .setColorScheme(Help.defaultColorScheme(EscapeCodes.mode()))
                .registerConverter(Duration.class, new DurationText())
                .setCaseInsensitiveEnumValuesAllowed(true)
                .setExecutionStrategy(parseResult -> main.execute(parseResult))
                .setParameterExceptionHandler((e, arguments) -> FailureLine.reportUsageError(e, main.debug))
                .setExecutionExceptionHandler(
                        (e, command, parseResult) -> FailureLine.reportExecutionError(e, command, main.debug))
                .execute(args);
        if (code == ExitCode.OK && out.checkError()) {
            err.println("rollcall: failed to write to standard output (the pipe is closed or the disk is full)");
            return ExitCode.SOFTWARE;
        }
        return code;
    }

    private int execute(ParseResult parseResult) {
        if (debug) {
            LogLevel.DEBUG.apply();
        }
        return new CommandLine.RunLast().execute(parseResult);
    }
}
