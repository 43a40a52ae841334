package io.rollcall.cli.demo;

import io.rollcall.Rollcall;
import io.rollcall.cli.terminal.CommandFailedException;
import io.rollcall.cli.terminal.EscapeCodes;
import io.rollcall.cli.terminal.LogLevel;
import io.rollcall.cli.terminal.Output;
import io.rollcall.cli.terminal.Termination;
import io.rollcall.mock.MockRegistry;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Demonstrates registration, discovery and load balancing on real sockets. */
@Command(
        name = "demo",
        description = {
            "Starts six instances of user-service, and sends 90%% of the requests to version 1.x and 10%% to 2.x, in"
                    + " env prod only. During the run, one instance is killed, a second drains, and a new instance joins.",
            "For comparison, a second caller uses round robin without retries, and fetches its list every 30 s.",
            "Exits with 1 if a request of the first caller failed or went to a forbidden instance."
        },
        sortOptions = false)
public final class DemoCommand implements Callable<Integer> {
    private static final Duration TTL = Duration.ofSeconds(3);
    private static final Duration HEARTBEAT_INTERVAL = Duration.ofSeconds(1);
    private static final Duration SWEEP_INTERVAL = Duration.ofMillis(200);
    private static final int MAX_REQUESTS = 1_000_000;
    private static final int INTERRUPTED_EXIT_CODE = 130;

    @Option(
            names = "--requests",
            paramLabel = "N",
            defaultValue = "2000",
            description = "The number of requests. Default: 2000.")
    private int requests;

    @Option(names = "--registry", paramLabel = "URL", description = "The registry URL. Default: an embedded registry.")
    private @Nullable String registry;

    @Option(
            names = "--rules",
            paramLabel = "FILE",
            description = "A rule file in Rollcall or Istio format that replaces the default 90/10 policy."
                    + " The demo sends x-canary: true for 5%% of the users.")
    private @Nullable Path rules;

    @Mixin
    private Output output = new Output();

    @Override
    public Integer call() {
        if (requests < 1 || requests > MAX_REQUESTS) {
            throw new IllegalArgumentException("--requests: " + requests + " (expected: 1 to " + MAX_REQUESTS + ")");
        }
        LogLevel.ERROR.apply();
        DemoPolicy policy = rules == null ? DemoPolicy.standard() : DemoPolicy.from(rules);
        try (Termination termination = Termination.installHook()) {
            if (registry != null) {
                output.message("registry " + requireReachable(registry));
                return run(registry, policy, termination);
            }
            try (MockRegistry embeddedRegistry = MockRegistry.builder()
                    .refreshCallers(false)
                    .ttl(TTL)
                    .heartbeat(HEARTBEAT_INTERVAL)
                    .sweepInterval(SWEEP_INTERVAL)
                    .start()) {
                output.message("registry " + embeddedRegistry.uri());
                return run(embeddedRegistry.uri().toString(), policy, termination);
            }
        }
    }

    private int run(String url, DemoPolicy policy, Termination termination) {
        try (Demo demo = new Demo(url, requests, policy)) {
            DemoReport report = demo.run(progressWriter(), EscapeCodes.mode().enabled(), termination);
            if (report == null) {
                return INTERRUPTED_EXIT_CODE;
            }
            output.print(report, report::toString);
            List<String> problems = report.problems(policy.prodOnly());
            if (!problems.isEmpty()) {
                throw new CommandFailedException(String.join("; ", problems));
            }
            return ExitCode.OK;
        }
    }

    /**
     * Checks that the registry is reachable before the instances start. An outage then causes one error message instead
     * of one per instance.
     *
     * @return the registry's name, without credentials
     */
    private static String requireReachable(String url) {
        try (Rollcall rollcall = Rollcall.connect(url)) {
            rollcall.services();
            return rollcall.discoveryRegistries().get(0);
        }
    }

    /** Returns the writer for progress output. With {@code --json}, progress output is discarded. */
    private PrintWriter progressWriter() {
        return output.json() ? new PrintWriter(Writer.nullWriter()) : output.out();
    }
}
