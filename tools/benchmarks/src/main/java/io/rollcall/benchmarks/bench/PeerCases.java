package io.rollcall.benchmarks.bench;

import io.rollcall.benchmarks.peers.Peer;
import io.rollcall.benchmarks.peers.PeerPicks;
import java.util.List;
import java.util.stream.Stream;

/** The cases that compare other libraries with the equivalent Rollcall strategies. */
final class PeerCases {

    private PeerCases() {}

    /** Returns the cases for other libraries and their baselines. A quick run has only one or two cases per library. */
    static List<Case> of(boolean quick) {
        List<Case> cases = Peer.kinds().stream()
                .filter(peer -> peer.isQuick() || !quick)
                .map(peer -> Case.of("peer/" + peer.name(), PeerPicks.class, "pick", peer.ours())
                        .with("peer", peer.name()))
                .toList();
        Stream<Case> ours = PickCases.ALL.stream()
                .filter(one -> cases.stream().anyMatch(one::isBaselineOf))
                .map(one -> new Case(one.name(), one.type(), one.method(), one.params(), one.n(), List.of()));
        return Stream.concat(ours, cases.stream()).toList();
    }
}
