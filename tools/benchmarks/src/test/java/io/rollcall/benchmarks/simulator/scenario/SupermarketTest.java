package io.rollcall.benchmarks.simulator.scenario;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.rollcall.benchmarks.simulator.engine.Cluster;
import io.rollcall.benchmarks.simulator.engine.ServiceTime;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Calibrates the simulator against the supermarket model: 500 servers at load 0.9, exponential service times with a
 * mean of one second, and one dispatcher that sees all queues. Mitzenmacher (1996) and Vvedenskaya, Dobrushin and
 * Karpelevich (1996) derived the mean time in closed form. If the simulator does not match the closed form, none of its
 * results is valid.
 */
@Tag("slow")
class SupermarketTest {
    private static final int SERVERS = 500;
    private static final double LOAD = 0.9;
    /** Exponentially distributed, with a mean of one second. */
    private static final ServiceTime SERVICE_TIME = random -> (long) (-Math.log(1 - random.nextDouble()) * 1e9);

    @Test
    void closedFormMatchesPublishedValue() {
        assertThat(twoChoices()).isCloseTo(2.614, within(0.001));
    }

    @Test
    void twoChoicesMatchClosedFormWithinTwoPercent() {
        assertThat(meanSeconds("least-request", LOAD, 200, 2_000)).isCloseTo(twoChoices(), within(0.02 * twoChoices()));
    }

    /** Uses a lower load, because unbalanced queues take longer to settle and their mean converges slowly. */
    @Test
    void randomChoiceMatchesSingleQueuesWithinFourPercent() {
        assertThat(meanSeconds("random", 0.8, 500, 3_000)).isCloseTo(5, within(0.04 * 5));
    }

    private static double meanSeconds(String strategy, double load, int warmupSeconds, int durationSeconds) {
        Cluster cluster = new Cluster(1).addServers(SERVERS, 1, SERVICE_TIME).addClients(1, strategy);
        return cluster.traffic(SERVERS * load, Duration.ofSeconds(durationSeconds))
                        .warmup(Duration.ofSeconds(warmupSeconds))
                        .run()
                        .meanMillis()
                / 1_000;
    }

    /** The sum over i from 1 of λ^(2^i − 2). */
    private static double twoChoices() {
        double sum = 0;
        for (int i = 1; i <= 20; i++) {
            sum += Math.pow(LOAD, Math.pow(2, i) - 2);
        }
        return sum;
    }
}
