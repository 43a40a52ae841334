package io.rollcall.benchmarks.bench;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow") // Needs the build that includes the peers.
class PeerCasesTest {
    @Test
    void everyLimitOfAPeerNamesAMeasuredRatio() {
        assertThat(Limit.ALL)
                .filteredOn(limit -> limit.name().startsWith("peer/"))
                .allSatisfy(limit -> LimitTest.assertIsMeasured(limit, Catalogue.peers(false)));
    }

    @Test
    void comparesEveryPeerWithEquivalentRollcallStrategy() {
        Catalogue peers = Catalogue.peers(false);

        assertThat(peers.cases())
                .filteredOn(benchmark -> benchmark.name().startsWith("peer/"))
                .hasSizeGreaterThan(Catalogue.peers(true).cases().size())
                .allSatisfy(peer -> assertThat(peers.cases()).anyMatch(baseline -> baseline.isBaselineOf(peer)));
    }
}
