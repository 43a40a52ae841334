package io.rollcall.benchmarks.simulator.scenario;

import static io.rollcall.benchmarks.simulator.scenario.Fleets.CLIENTS;
import static io.rollcall.benchmarks.simulator.scenario.Fleets.SERVERS;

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
    private static final double ERRORS = 0.5;
    private static final int FROM = 20;
    private static final int TO = 40;
    private static final Duration LENGTH = Duration.ofSeconds(60);
    private static final int WINDOW = 10;
    private static final int SOON = 5;
    /**
     * Clients must not spend their accumulated retry budget in one burst. In any second, they may send 1.2 requests per
     * call, plus a margin for random variation.
     */
    private static final double WORST_SECOND = 1.25;

    private static final double NORMAL = 0.001;

    private RetryStorm() {}

    static Report play(String strategy, long seed) {
        Cluster cluster = new Cluster(seed);
        Fleets.add(cluster, SERVERS, 1);
        cluster.clients(
                CLIENTS,
                () -> Cluster.policy(strategy)
                        .retry(retry -> retry.attempts(ATTEMPTS).budget(BUDGET).onStatus(500))
                        .build());
        cluster.simulation().at(Duration.ofSeconds(FROM), () -> errors(cluster, ERRORS));
        cluster.simulation().at(Duration.ofSeconds(TO), () -> errors(cluster, 0));
        Recording seen =
                cluster.traffic(LOAD * Fleets.capacity(SERVERS), LENGTH).run();
        Duration from = Duration.ofSeconds(FROM);
        Duration to = Duration.ofSeconds(TO);
        double offered =
                (double) seen.attempted().between(from, to) / seen.began().between(from, to);
        return new Report(
                List.of(
                        Figure.of("offered load, vs. the original load", offered)
                                .must(offeredAtMost()),
                        Figure.of("offered load, worst second", worstSecond(seen))
                                .must(Gate.atMost(WORST_SECOND)),
                        Figure.of("seconds to recover", recovered(seen)).must(Gate.atMost(SOON)),
                        Figure.of(
                                        "ejections while all servers fail equally",
                                        cluster.ejections().ofOthersThan(List.of()))
                                .must(Gate.atMost(0)),
                        Figure.of(
                                "errors in the storm",
                                (double) seen.failed().between(from, to)
                                        / seen.began().between(from, to))),
                List.of(new Report.Curve(
                        "requests per call", "seconds", seen.attempted().shareOf(seen.began()))));
    }

    /**
     * Returns the highest load that is allowed while the servers return errors. This limit is the original load plus
     * the retry budget, plus a margin. The margin is needed because the retry budget fluctuates. A client's budget
     * depends on how many calls the client made in the last 10 s.
     */
    private static Gate offeredAtMost() {
        double callsInWindow = LOAD * Fleets.capacity(SERVERS) / CLIENTS * WINDOW;
        return Gate.atMost(1 + BUDGET * (1 + 3 / Math.sqrt(callsInWindow)));
    }

    private static double worstSecond(Recording seen) {
        return seen.attempted().shareOf(seen.began()).stream()
                .mapToDouble(Double::doubleValue)
                .max()
                .orElse(0);
    }

    private static void errors(Cluster cluster, double share) {
        for (Server server : cluster.servers()) {
            server.fail(share, Fleets.NORMAL);
        }
    }

    /** Returns how many seconds errors and retries continue after the servers have recovered. */
    private static double recovered(Recording seen) {
        int second = TO;
        while (second < LENGTH.toSeconds() && !isWell(seen, second)) {
            second++;
        }
        return second - TO;
    }

    private static boolean isWell(Recording seen, int second) {
        long calls = seen.began().at(second);
        return seen.failed().at(second) <= NORMAL * calls && seen.attempted().at(second) <= (1 + NORMAL) * calls;
    }
}
