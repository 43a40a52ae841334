package io.rollcall.loadbalancer.invariants;

import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;

/** Checks the routing invariants in more setups. {@code -Drollcall.fuzz.seed=N} draws other setups. */
@Tag("extended")
@Tag("daily-seed")
class ManyRoutingInvariantsTest extends RoutingInvariantsTest {
    private static final int SETUPS = 180;

    @Override
    Stream<Setup> setups() {
        long firstSeed = SETUPS * Long.getLong("rollcall.fuzz.seed", 1);
        return LongStream.range(firstSeed, firstSeed + SETUPS).mapToObj(Setup::new);
    }
}
