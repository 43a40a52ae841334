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
    private static final double MAX_MOVE_SECONDS = 4;
    private static final double MAX_END_SECONDS = 35;

    private final @Nullable Path other;

    /**
     * The end of one call.
     *
     * @param outcome {@code succeeds}, {@code fails} or {@code still waits}
     * @param received how often an instance received the request
     */
    private record Ending(double seconds, String outcome, int received) {}

    /**
     * Creates the experiment.
     *
     * @param other the checkout of another build to compare with, or null
     */
    Failover(@Nullable Path other) {
        this.other = other;
    }

    @Override
    public List<MeasuredValue> run(Consumer<String> progress) throws IOException, InterruptedException {
        if (!hasNamespaces()) {
            progress.accept("failover: skipped. It needs Linux with user namespaces, iproute2 and nftables.");
            return List.of();
        }
        progress.accept("failover: waiting up to " + FailoverCaller.MAX_WAIT.toSeconds() + " s for each call");
        Process own = start(ServerProcess.java(FailoverCaller.class, (Object[]) Client.values()));
        Process beside = other == null ? null : start(inOtherBuild(other));
        Map<String, Ending> ours = endings(own);
        Map<String, Ending> theirs = beside == null ? Map.of() : endings(beside);
        List<MeasuredValue> figures = new ArrayList<>();
        for (Situation situation : Situation.values()) {
            for (Client client : Client.values()) {
                String key = FailoverCaller.key(situation, client);
                String figure = situation.text + ", " + client.text;
                Ending ending = Objects.requireNonNull(ours.get(key), key);
                figures.add(client == Client.JDK ? reported(figure, ending) : judged(figure, situation, ending));
                if (theirs.containsKey(key)) {
                    figures.add(reported("  the other build", theirs.get(key)));
                }
            }
        }
        return figures;
    }

    private static MeasuredValue reported(String figure, Ending ending) {
        return MeasuredValue.reported(figure + ": " + ending.outcome, ending.seconds, "s");
    }

    /** A call misses its target if it ends too late, if a GET is not retried, or if a POST is received twice. */
    private static MeasuredValue judged(String figure, Situation situation, Ending ending) {
        double limit = situation == Situation.BEFORE_GET ? MAX_MOVE_SECONDS : MAX_END_SECONDS;
        boolean correct = situation.isRetried() ? ending.outcome.equals("succeeds") : ending.received <= 1;
        MeasuredValue time = MeasuredValue.atMost(limit, figure + ": " + ending.outcome, ending.seconds, "s");
        return new MeasuredValue(
                "", time.figure(), time.value(), "s", null, null, time.target(), time.pass() && correct);
    }

    /** The other build may not have this experiment, so its class path gets this jar as its last entry. */
    private static List<String> inOtherBuild(Path other) {
        List<String> own = ServerProcess.java(FailoverCaller.class, Client.JAVA_HTTP_CLIENT, Client.HTTP_CLIENT);
        List<String> command = new ArrayList<>(Checkout.command(own, other));
        int classPath = own.indexOf("-cp") + 1;
        command.set(classPath, command.get(classPath) + ":" + own.get(classPath));
        return command;
    }

    private static boolean hasNamespaces() throws InterruptedException {
        try {
            return start(List.of("true")).waitFor() == 0;
        } catch (IOException e) {
            return false;
        }
    }

    /**
     * Runs {@code command} in a new network namespace that has a loopback device and an empty set of vanished hosts.
     */
    private static Process start(List<String> command) throws IOException {
        List<String> all = new ArrayList<>(List.of("unshare", "-rn", "sh", "-ec", """
                PATH=$PATH:/usr/sbin
                ip link set lo up
                nft 'table ip faults { set vanished { type ipv4_addr; }; chain in { type filter hook input priority 0;
                  ip daddr @vanished drop; ip saddr @vanished drop; }; }'
                exec "$@"
                """, "sh"));
        all.addAll(command);
        return new ProcessBuilder(all)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
    }

    private static Map<String, Ending> endings(Process caller) throws IOException, InterruptedException {
        Map<String, Ending> endings = new HashMap<>();
        caller.inputReader()
                .lines()
                .map(line -> line.split("\t"))
                .forEach(columns -> endings.put(
                        columns[0],
                        new Ending(Double.parseDouble(columns[1]), columns[2], Integer.parseInt(columns[3]))));
        if (caller.waitFor() != 0) {
            throw new IOException("The caller failed. It has printed the cause.");
        }
        return endings;
    }
}
