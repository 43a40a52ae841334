package io.rollcall.benchmarks.simulator.scenario;

import static io.rollcall.benchmarks.simulator.scenario.Fleets.CLIENTS;
import static io.rollcall.benchmarks.simulator.scenario.Fleets.SERVERS;

import io.rollcall.benchmarks.experiment.Gate;
import io.rollcall.benchmarks.simulator.engine.Cluster;
import io.rollcall.benchmarks.simulator.engine.Recording;
import io.rollcall.benchmarks.simulator.engine.Server;
import java.time.Duration;
import java.util.List;

/**
 * Scenario R10, in which every server fails 50% of its requests for 20 s, and clients make up to three attempts.
 * Without a retry budget, the load would grow by 75%. With a retry budget, the extra load must stay within the budget.
 * The load must return to normal when the errors stop.
 */
final class RetryStorm {
    private static final double LOAD = 0.6;
    private static final int ATTEMPTS = 3;
    private static final double BUDGET = 0.2;
    private static final double ERROR_SHARE = 0.5;
    private static final int STORM_START_SECOND = 20;
    private static final int STORM_END_SECOND = 40;
    private static final Duration DURATION = Duration.ofSeconds(60);
    private static final int BUDGET_WINDOW_SECONDS = 10;
    private static final int MAX_RECOVERY_SECONDS = 5;
    /**
     * Clients must not spend their accumulated retry budget in one burst. In any second, they may send 1.2 requests per
     * call, plus a margin for random variation.
     */
    private static final double MAX_PEAK_LOAD = 1.25;

    private static final double TOLERANCE = 0.001;

    private RetryStorm() {}

    static Report simulate(String strategy, long seed) {
        Cluster cluster = new Cluster(seed);
        Fleets.addServers(cluster, SERVERS, 1);
        cluster.addClients(
                CLIENTS,
                () -> Cluster.policy(strategy)
                        .retry(retry -> retry.attempts(ATTEMPTS).budget(BUDGET).onStatus(500))
                        .build());
        cluster.simulation()
                .scheduleAt(Duration.ofSeconds(STORM_START_SECOND), () -> setErrorShare(cluster, ERROR_SHARE));
        cluster.simulation().scheduleAt(Duration.ofSeconds(STORM_END_SECOND), () -> setErrorShare(cluster, 0));
        Recording recording =
                cluster.traffic(LOAD * Fleets.capacity(SERVERS), DURATION).run();
        Duration from = Duration.ofSeconds(STORM_START_SECOND);
        Duration to = Duration.ofSeconds(STORM_END_SECOND);
        double offeredLoad = (double) recording.attempts().between(from, to)
                / recording.startedCalls().between(from, to);
        return new Report(
                List.of(
                        Figure.of("offered load, vs. the original load", offeredLoad)
                                .withGate(offeredLoadGate()),
                        Figure.of("offered load, worst second", peakLoad(recording))
                                .withGate(Gate.atMost(MAX_PEAK_LOAD)),
                        Figure.of("seconds to recover", recoverySeconds(recording))
                                .withGate(Gate.atMost(MAX_RECOVERY_SECONDS)),
                        Figure.of(
                                        "ejections while all servers fail equally",
                                        cluster.ejections().countExcluding(List.of()))
                                .withGate(Gate.atMost(0)),
                        Figure.of(
                                "errors in the storm",
                                (double) recording.failedCalls().between(from, to)
                                        / recording.startedCalls().between(from, to))),
                List.of(new Report.Curve(
                        "requests per call", "seconds", recording.attempts().shareOf(recording.startedCalls()))));
    }

    /**
     * Returns the highest load that is allowed while the servers return errors. This limit is the original load plus
     * the retry budget, plus a margin. The margin is needed because the retry budget fluctuates. A client's budget
     * depends on how many calls the client made in the last 10 s.
     */
    private static Gate offeredLoadGate() {
        double callsInWindow = LOAD * Fleets.capacity(SERVERS) / CLIENTS * BUDGET_WINDOW_SECONDS;
        return Gate.atMost(1 + BUDGET * (1 + 3 / Math.sqrt(callsInWindow)));
    }

    private static double peakLoad(Recording recording) {
        return recording.attempts().shareOf(recording.startedCalls()).stream()
                .mapToDouble(Double::doubleValue)
                .max()
                .orElse(0);
    }

    private static void setErrorShare(Cluster cluster, double share) {
        for (Server server : cluster.servers()) {
            server.fail(share, Fleets.SERVICE_TIME);
        }
    }

    /** Returns how many seconds errors and retries continue after the servers have recovered. */
    private static double recoverySeconds(Recording recording) {
        int second = STORM_END_SECOND;
        while (second < DURATION.toSeconds() && !hasRecovered(recording, second)) {
            second++;
        }
        return second - STORM_END_SECOND;
    }

    private static boolean hasRecovered(Recording recording, int second) {
        long calls = recording.startedCalls().at(second);
        return recording.failedCalls().at(second) <= TOLERANCE * calls
                && recording.attempts().at(second) <= (1 + TOLERANCE) * calls;
    }
}
