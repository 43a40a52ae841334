package io.rollcall.spring.invariants;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.testing.StartedThreads;
import java.io.IOException;
import java.io.UncheckedIOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * Calls faulty instances through every client, with random timeouts and cancellations, and finally closes Rollcall.
 * Every call must complete once, no POST may be stored twice, and a failure must say truthfully whether its request may
 * have been processed. Permits, connections and threads must return to zero.
 *
 * <p>The seed determines the calls, the faults and the policies, but not how threads interleave. No invariant depends
 * on timing. {@code -Drollcall.fuzz.seed=N} sets the seed, and {@code -Drollcall.stress.calls=N} the calls per client.
 * {@code -Drollcall.stress.client=Feign} selects clients by a part of their name.
 */
@Isolated
class StressTest {
    @Test
    void invariantsHoldUnderRandomFaults() {
        stress(Long.getLong("rollcall.fuzz.seed", 1), Integer.getInteger("rollcall.stress.calls", 100));
    }

    @Test
    @Tag("slow")
    void invariantsHoldInLongRuns() {
        long firstSeed = 100 * Long.getLong("rollcall.fuzz.seed", 1);
        for (long seed = firstSeed; seed < firstSeed + 6; seed++) {
            stress(seed, 1_000);
        }
    }

    private static void stress(long seed, int callsPerClient) {
        StartedThreads threads = new StartedThreads();
        try (FaultyFleet builtInFleet = new FaultyFleet(seed);
                FaultyFleet otherFleet = new FaultyFleet(seed)) {
            threads.runTracked(() -> {
                try (StressRound round = new StressRound(seed, builtInFleet, otherFleet)) {
                    round.stressEachClient(callsPerClient);
                    round.closeDuringCalls(20);
                    assertThat(round.violations()).as("seed %d", seed).isEmpty();
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            });
        }
        StressRound.eventually(
                "threads",
                () -> assertThat(threads.namesStartingWith("rollcall")).isEmpty());
    }
}
