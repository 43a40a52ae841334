package io.rollcall.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.server.RandomServerRun.Result;
import java.util.List;
import java.util.function.ToDoubleFunction;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Compares load shedding with none on random servers. The limits leave room for the differences between sets of seeds.
 * Tune the limiter on one value of {@code -Drollcall.fuzz.seed}, and judge it on another.
 */
@Tag("slow")
class RandomOverloadsTest {
    private static final long SEED = Long.getLong("rollcall.fuzz.seed", 1);
    private static final int SERVERS = 600;

    private record Comparison(Result plain, Result shedding) {
        static Comparison play(long seed) {
            return new Comparison(RandomServerRun.play(seed, false), RandomServerRun.play(seed, true));
        }

        double gain() {
            return shedding.succeededPercent() - plain.succeededPercent();
        }

        boolean isHealthy() {
            return plain.server().keepsCapacityAndLoad() && plain.succeededPercent() > 98;
        }
    }

    @Test
    void savesCallsOnAverageAndRarelyLosesMany() {
        List<Comparison> all = LongStream.range(SEED * SERVERS, (SEED + 1) * SERVERS)
                .mapToObj(Comparison::play)
                .toList();
        List<Comparison> healthy = all.stream().filter(Comparison::isHealthy).toList();
        long losses = all.stream().filter(one -> one.gain() < -10).count();
        double rejectedPercent = mean(healthy, one -> one.shedding().rejectedPercent());
        String summary = ("-Drollcall.fuzz.seed=%d: %.1f%% succeed without shedding, and %.1f%% with it; "
                        + "%d of %d servers lose over 10 points; healthy servers reject %.2f%%")
                .formatted(
                        SEED,
                        mean(all, one -> one.plain().succeededPercent()),
                        mean(all, one -> one.shedding().succeededPercent()),
                        losses,
                        SERVERS,
                        rejectedPercent);
        System.out.println(summary);

        assertThat(mean(all, Comparison::gain)).as(summary).isGreaterThan(3);
        assertThat(losses).as(summary).isLessThan(SERVERS / 12);
        assertThat(rejectedPercent).as(summary).isLessThan(2);
    }

    private static double mean(List<Comparison> comparisons, ToDoubleFunction<Comparison> value) {
        return comparisons.stream().mapToDouble(value).average().orElseThrow();
    }
}
