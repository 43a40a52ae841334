package io.rollcall.benchmarks.bench;

import io.rollcall.benchmarks.peers.Peer;
import io.rollcall.benchmarks.peers.PeerPicks;
import java.util.List;
import java.util.stream.Stream;

/** The cases that compare other libraries with the equivalent Rollcall strategies. */
final class PeerCases {

    private PeerCases() {}

    /** Returns the cases for other libraries and their baselines. A quick run has only one or two cases per library. */
    static List<Case> of(boolean quickRun) {
        List<Case> peerCases = Peer.kinds().stream()
                .filter(peer -> peer.isQuick() || !quickRun)
                .map(peer -> Case.of("peer/" + peer.name(), PeerPicks.class, "pick", peer.rollcallCase())
                        .withParam("peer", peer.name()))
                .toList();
        Stream<Case> rollcallCases = PickCases.ALL.stream()
                .filter(benchmark -> peerCases.stream().anyMatch(benchmark::isBaselineOf))
                .map(benchmark -> new Case(
                        benchmark.name(),
                        benchmark.type(),
                        benchmark.method(),
                        benchmark.params(),
                        benchmark.n(),
                        List.of()));
        return Stream.concat(rollcallCases, peerCases.stream()).toList();
    }
}
