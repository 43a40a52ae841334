package io.rollcall.benchmarks.simulator.invariants;

import static java.util.Comparator.comparingDouble;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.rollcall.benchmarks.simulator.invariants.PoolSetup.Change;
import io.rollcall.benchmarks.simulator.invariants.PoolSetup.Pool;
import io.rollcall.benchmarks.simulator.invariants.PoolSetup.Separation;
import io.rollcall.benchmarks.simulator.invariants.PoolSetup.WarmUp;
import io.rollcall.benchmarks.simulator.invariants.PoolSimulation.Result;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.function.ToDoubleFunction;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that each pool of a service is balanced as well as a separate service with the same requests. */
class PoolIsolationTest {
    private static final double MAX_RATIO = 1.25;
    private static final int SEEDS = 300;
    /** The limits apply to the default seeds. Other seeds measure setups that were not used in development. */
    private static final long FIRST_SEED = Long.getLong("rollcall.pools.seed", 0);

    private record Comparison(long seed, Pool pool, Result together, Result alone) {
        double p99Ratio() {
            return together.p99Seconds() / alone.p99Seconds();
        }

        /** Adds 0.5% of the calls to the separate service's timeouts, because it usually has none. */
        double timeoutRatio() {
            return together.timeouts() / (alone.timeouts() + 0.005 * alone.calls());
        }
    }

    @ParameterizedTest
    @EnumSource
    void balancesEachPoolLikeASeparateService(Separation separation) {
        List<Pool> pools = List.of(
                new Pool("a", 4, 30, 0.5, Change.ROLLING_UPDATE, 15, WarmUp.BY_CALLS),
                new Pool("b", 9, 100, 0.2, Change.SCALE_UP, 30, WarmUp.NONE));
        assertPoolsAreIsolated(new PoolSetup(1, separation, "least-request", 1, pools));
    }

    /** These seeds fail if all pools are compared with each other. */
    @ParameterizedTest
    @Tag("extended")
    @ValueSource(longs = {44, 55, 135, 143, 168})
    void balancesRandomPoolsLikeSeparateServices(long seed) {
        assertPoolsAreIsolated(PoolSetup.draw(seed));
    }

    private static void assertPoolsAreIsolated(PoolSetup setup) {
        assertThat(compare(setup))
                .allMatch(comparison -> comparison.p99Ratio() <= MAX_RATIO, "has a similar p99")
                .allMatch(comparison -> comparison.timeoutRatio() <= MAX_RATIO, "has hardly any timeouts");
    }

    /** Some setups differ by design, because a pool's timeouts eject its instances and its calls then fail over. */
    @Test
    @Tag("slow")
    void balancesNearlyAllSetupsLikeSeparateServices() {
        List<List<Comparison>> setups = LongStream.range(FIRST_SEED, FIRST_SEED + SEEDS)
                .mapToObj(seed -> compare(PoolSetup.draw(seed)))
                .toList();

        long slowerSetups = reportOutliers("p99", setups, Comparison::p99Ratio);
        long failingSetups = reportOutliers("timeouts", setups, Comparison::timeoutRatio);

        assumeTrue(FIRST_SEED == 0);
        assertThat(slowerSetups).isLessThanOrEqualTo(SEEDS / 20);
        assertThat(failingSetups).isLessThanOrEqualTo(SEEDS / 20);
    }

    private static List<Comparison> compare(PoolSetup setup) {
        PoolSimulation service = PoolSimulation.runTogether(setup);
        return setup.calledPools().stream()
                .map(pool -> new Comparison(
                        setup.seed(),
                        pool,
                        service.resultOf(pool),
                        PoolSimulation.runAlone(setup, pool).resultOf(pool)))
                .toList();
    }

    /** Prints the setups in which a pool exceeds the maximum ratio, worst first, and returns their number. */
    private static long reportOutliers(String name, List<List<Comparison>> setups, ToDoubleFunction<Comparison> ratio) {
        List<List<Comparison>> outliers = setups.stream()
                .filter(pools -> pools.stream().anyMatch(pool -> ratio.applyAsDouble(pool) > MAX_RATIO))
                .toList();
        long overloadedCount = outliers.stream()
                .filter(pools -> pools.stream().anyMatch(pool -> pool.alone.timeouts() > 0))
                .count();
        System.out.printf(
                Locale.ROOT,
                "%s: %d of %d setups are worse; %d of them have a pool that also times out alone%n",
                name,
                outliers.size(),
                SEEDS,
                overloadedCount);
        outliers.stream()
                .map(pools -> Collections.max(pools, comparingDouble(ratio)))
                .sorted(comparingDouble(ratio).reversed())
                .forEach(pool -> System.out.printf(Locale.ROOT, "  %.2f %s%n", ratio.applyAsDouble(pool), pool));
        return outliers.size();
    }
}
