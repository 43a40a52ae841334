package io.rollcall.benchmarks.measure;

import io.rollcall.benchmarks.experiment.Experiment;
import io.rollcall.benchmarks.experiment.MeasuredValue;
import io.rollcall.benchmarks.machine.Checkout;
import io.rollcall.benchmarks.machine.ServerProcess;
import io.rollcall.benchmarks.measure.FailoverCaller.Client;
import io.rollcall.benchmarks.measure.FailoverCaller.Situation;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Measures how long a call on a pooled connection waits after its host has vanished. Each build runs a
 * {@link FailoverCaller} in a private network namespace, where a firewall drops the host's packets. The experiment
 * needs Linux, iproute2 and nftables, but not root.
 */
final class Failover implements Experiment {
    private static final double MAX_FAILOVER_SECONDS = 4;
    private static final double MAX_CALL_SECONDS = 35;

    private final @Nullable Path otherCheckout;

    /**
     * The result of one call.
     *
     * @param outcome {@code succeeds}, {@code fails} or {@code still waits}
     * @param receivedCount how often an instance received the request
     */
    private record CallResult(double seconds, String outcome, int receivedCount) {}

    /**
     * Creates the experiment.
     *
     * @param otherCheckout the checkout of another build to compare with, or null
     */
    Failover(@Nullable Path otherCheckout) {
        this.otherCheckout = otherCheckout;
    }

    @Override
    public List<MeasuredValue> run(Consumer<String> progress) throws IOException, InterruptedException {
        if (!hasNamespaces()) {
            progress.accept("failover: skipped. It needs Linux with user namespaces, iproute2 and nftables.");
            return List.of(MeasuredValue.atLeast(1, "calls measured", 0, ""));
        }
        progress.accept("failover: waiting up to " + FailoverCaller.MAX_WAIT.toSeconds() + " s for each call");
        Process process = startInNamespace(ServerProcess.javaCommand(FailoverCaller.class, (Object[]) Client.values()));
        Process otherProcess = otherCheckout == null ? null : startInNamespace(otherBuildCommand(otherCheckout));
        Map<String, CallResult> results = readResults(process);
        Map<String, CallResult> otherResults = otherProcess == null ? Map.of() : readResults(otherProcess);
        List<MeasuredValue> figures = new ArrayList<>();
        for (Situation situation : Situation.values()) {
            for (Client client : Client.values()) {
                String key = FailoverCaller.key(situation, client);
                String figure = situation.label + ", " + client.label;
                CallResult result = Objects.requireNonNull(results.get(key), key);
                figures.add(client == Client.JDK ? reported(figure, result) : checkTarget(figure, situation, result));
                if (otherResults.containsKey(key)) {
                    figures.add(reported("  the other build", otherResults.get(key)));
                }
            }
        }
        return figures;
    }

    private static MeasuredValue reported(String figure, CallResult result) {
        return MeasuredValue.reported(figure + ": " + result.outcome, result.seconds, "s");
    }

    /** A call misses its target if it ends too late, if a GET is not retried, or if a POST is received twice. */
    private static MeasuredValue checkTarget(String figure, Situation situation, CallResult result) {
        double limit = situation == Situation.BEFORE_GET ? MAX_FAILOVER_SECONDS : MAX_CALL_SECONDS;
        boolean correct = situation.isRetried() ? result.outcome.equals("succeeds") : result.receivedCount <= 1;
        MeasuredValue time = MeasuredValue.atMost(limit, figure + ": " + result.outcome, result.seconds, "s");
        return new MeasuredValue(
                "", time.figure(), time.value(), "s", null, null, time.target(), time.pass() && correct);
    }

    /** The other build may not have this experiment, so its class path gets this jar as its last entry. */
    private static List<String> otherBuildCommand(Path otherCheckout) {
        List<String> localCommand =
                ServerProcess.javaCommand(FailoverCaller.class, Client.JAVA_HTTP_CLIENT, Client.HTTP_CLIENT);
        List<String> command = new ArrayList<>(Checkout.relocateCommand(localCommand, otherCheckout));
        int classPathIndex = localCommand.indexOf("-cp") + 1;
        command.set(classPathIndex, command.get(classPathIndex) + ":" + localCommand.get(classPathIndex));
        return command;
    }

    private static boolean hasNamespaces() throws InterruptedException {
        try {
            return startInNamespace(List.of("true")).waitFor() == 0;
        } catch (IOException e) {
            return false;
        }
    }

    /**
     * Runs {@code command} in a new network namespace that has a loopback device and an empty set of vanished hosts.
     */
    private static Process startInNamespace(List<String> command) throws IOException {
        List<String> fullCommand = new ArrayList<>(List.of("unshare", "-rn", "sh", "-ec", """
                PATH=$PATH:/usr/sbin
                ip link set lo up
                nft 'table ip faults { set vanished { type ipv4_addr; }; chain in { type filter hook input priority 0;
                  ip daddr @vanished drop; ip saddr @vanished drop; }; }'
                exec "$@"
                """, "sh"));
        fullCommand.addAll(command);
        return new ProcessBuilder(fullCommand)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
    }

    private static Map<String, CallResult> readResults(Process caller) throws IOException, InterruptedException {
        Map<String, CallResult> results = new HashMap<>();
        caller.inputReader()
                .lines()
                .map(line -> line.split("\t"))
                .forEach(columns -> results.put(
                        columns[0],
                        new CallResult(Double.parseDouble(columns[1]), columns[2], Integer.parseInt(columns[3]))));
        if (caller.waitFor() != 0) {
            throw new IOException("The caller failed. It has printed the cause.");
        }
        return results;
    }
}
