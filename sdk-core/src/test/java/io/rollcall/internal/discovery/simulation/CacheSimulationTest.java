package io.rollcall.internal.discovery.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs {@link CacheSimulation}. {@code -Drollcall.fuzz.only=SEED} repeats one run. */
class CacheSimulationTest {
    private static final int DEFAULT_SEEDS = 10;
    private static final int EXTENDED_SEEDS = 200;
    private static final int NIGHTLY_SEEDS = 20_000;

    @TempDir
    Path folder;

    /** Fault: After a failover, a restart or a late response, a list stays wrong while its age looks fresh. */
    @Test
    void keepsPromises() {
        Long singleSeed = Long.getLong("rollcall.fuzz.only");
        runSeeds(singleSeed == null ? LongStream.range(0, DEFAULT_SEEDS) : LongStream.of(singleSeed));
    }

    @ParameterizedTest(name = "{1}")
    @CsvSource({
        "405402044867, a restarted node still lacks an instance that a peer has listed",
        "405402072464, the registry lists other instances than the stored list",
        "405402084917, a restarted node is empty and then slow for longer than the retention period",
        "405402178413, a late list of a peer arrives between two lists of a restarted node"
    })
    void keepsPromisesWithSeedThatOnceFailed(long seed, String scenario) {
        runSeeds(LongStream.of(seed));
    }

    @Test
    @Tag("extended")
    void keepsPromisesWithMoreSeeds() {
        runSeeds(LongStream.range(DEFAULT_SEEDS, EXTENDED_SEEDS));
    }

    @Test
    @Tag("slow")
    @Timeout(value = 30, unit = TimeUnit.MINUTES)
    void keepsPromisesWithNewSeeds() {
        long firstSeed = NIGHTLY_SEEDS * Long.getLong("rollcall.fuzz.seed", 1);
        runSeeds(LongStream.range(firstSeed, firstSeed + NIGHTLY_SEEDS));
    }

    private void runSeeds(LongStream seeds) {
        seeds.forEach(seed -> {
            Timeline run = new CacheSimulation(seed, folder.resolve("seed-" + seed)).run();
            assertThat(run.violations)
                    .as(() -> "Repeat with -Dtest=CacheSimulationTest#keepsPromises -Drollcall.fuzz.only=" + seed + "\n"
                            + run.trace())
                    .isEmpty();
        });
    }
}
