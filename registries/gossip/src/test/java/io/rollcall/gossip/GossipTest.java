package io.rollcall.gossip;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.gossip.Messages.Accusation;
import io.rollcall.gossip.Messages.Alive;
import io.rollcall.gossip.Messages.MemberState;
import io.rollcall.gossip.Messages.Message;
import io.rollcall.gossip.Messages.PacketMessage;
import io.rollcall.gossip.Messages.PushPull;
import io.rollcall.gossip.VirtualNetwork.Node;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how members see each other during failures of a virtual network. */
class GossipTest {
    private static final Duration MINUTE = Duration.ofMinutes(1);
    private final VirtualNetwork network = new VirtualNetwork(1, GossipTiming.LAN);

    private static boolean allSee(List<Node> observers, List<Node> expectedMembers) {
        List<String> names =
                expectedMembers.stream().map(node -> node.name).sorted().toList();
        return observers.stream().allMatch(node -> node.liveMembers().equals(names));
    }

    @Test
    @Tag("extended")
    void allMembersKnowEachOtherAndStaySo() {
        List<Node> fleet = network.startFleet(50);
        fleet.forEach(node -> node.changes.clear());

        network.advance(Duration.ofMinutes(10));

        assertThat(fleet).allMatch(node -> node.changes.isEmpty());
        assertThat(allSee(fleet, fleet)).isTrue();
    }

    @Test
    void killedMemberIsNoticedByAll() {
        List<Node> fleet = network.startFleet(50);
        List<Node> others = fleet.subList(1, 50);

        fleet.get(0).kill();

        assertThat(network.advanceUntil(MINUTE, () -> allSee(others, others))).isLessThan(Duration.ofSeconds(20));
        assertThat(others).allMatch(node -> node.changes.toString().contains("m001 DEAD"));
    }

    /**
     * Fault: After one member leaves a gossip cluster gracefully, detecting a killed member takes 20 s instead of 4 s
     * (seen with Serf 0.9.4).
     */
    @Test
    void killedMemberIsNoticedAsSoonAfterAnotherHasLeft() {
        List<Node> fleet = network.startFleet(3);
        fleet.get(2).gossip.leave(fleet.get(2)::kill);
        List<Node> remainingNodes = fleet.subList(0, 2);
        network.advanceUntil(Duration.ofSeconds(3), () -> allSee(remainingNodes, remainingNodes));

        fleet.get(1).kill();

        assertThat(network.advanceUntil(
                        MINUTE, () -> allSee(remainingNodes.subList(0, 1), remainingNodes.subList(0, 1))))
                .isLessThan(Duration.ofSeconds(7));
    }

    @Test
    void leavingMemberIsRemovedWithoutSuspicion() {
        List<Node> fleet = network.startFleet(50);
        fleet.forEach(node -> node.changes.clear());
        Node leaver = fleet.get(10);

        leaver.gossip.leave(leaver::kill);
        network.advance(Duration.ofSeconds(3));

        assertThat(fleet)
                .filteredOn(node -> node != leaver)
                .allMatch(node -> node.changes.toString().equals("[m011 LEFT]"));
    }

    @ParameterizedTest
    @ValueSource(doubles = {0.05, 0.15, 0.3})
    @Tag("extended")
    void packetLossRemovesNoMember(double loss) {
        List<Node> fleet = network.startFleet(50);
        fleet.forEach(node -> node.changes.clear());

        network.setLossRate(loss);
        network.advance(Duration.ofMinutes(10));

        assertThat(fleet).flatMap(node -> node.changes).noneMatch(change -> change.status() == Status.DEAD);
    }

    /**
     * Fault: A gossip member that is starved of CPU time declares healthy members dead, and the whole cluster removes
     * them.
     */
    @Test
    @Tag("extended")
    void lifeguardReducesFalseAlarms() {
        int withoutLifeguard = SlowMembers.simulate(1, 3, false, 1).falseAlarms();

        assertThat(withoutLifeguard).isGreaterThan(50);
        assertThat(SlowMembers.simulate(1, 3, true, 1).falseAlarms()).isLessThan(withoutLifeguard / 20);
    }

    @Test
    void keepsProbingAfterFailedRound() {
        List<Node> fleet = network.startFleet(3);
        Node observer = fleet.get(0);

        observer.failSendsTo(fleet.get(1));
        network.advance(MINUTE);
        fleet.get(1).kill(); // Otherwise, it would spread the update.
        fleet.get(2).kill();
        network.advance(MINUTE);

        assertThat(observer.failures()).isPositive();
        assertThat(observer.changes.toString()).contains("m003 DEAD");
    }

    @Test
    void memberReachableByOnlyOnePeerStaysAlive() {
        List<Node> fleet = network.startFleet(20);
        Node receiver = fleet.get(1);
        Node sender = fleet.get(2);

        network.partition((from, to) -> from == sender && to == receiver);
        network.advance(Duration.ofMinutes(10));

        assertThat(fleet).flatMap(node -> node.changes).noneMatch(change -> change.status() == Status.DEAD);
    }

    @ParameterizedTest
    @ValueSource(ints = {20, 600, 7200})
    @Tag("extended")
    void halvesOfASplitFleetMeetAgainWithoutSeeds(int seconds) {
        List<Node> fleet = network.startFleet(20);
        List<Node> left = fleet.subList(0, 10);
        List<Node> right = fleet.subList(10, 20);

        network.partition((from, to) -> left.contains(from) != left.contains(to));
        network.advance(Duration.ofSeconds(seconds));
        if (seconds > MINUTE.toSeconds()) {
            assertThat(allSee(left, left) && allSee(right, right)).isTrue();
        }
        network.partition((from, to) -> false);

        network.advanceUntil(MINUTE.multipliedBy(2), () -> allSee(fleet, fleet));
    }

    @Test
    void pausedMemberRecoversWithoutAffectingOthers() {
        List<Node> fleet = network.startFleet(20);
        Node pausedNode = fleet.get(3);
        fleet.forEach(node -> node.changes.clear());

        pausedNode.pause(Duration.ofSeconds(40));
        network.advance(Duration.ofSeconds(39));
        assertThat(fleet.get(0).liveMembers()).doesNotContain(pausedNode.name);

        network.advanceUntil(MINUTE, () -> allSee(fleet, fleet));
        assertThat(fleet)
                .flatMap(node -> node.changes)
                .filteredOn(change -> change.status() == Status.DEAD)
                .allMatch(change -> change.member().equals(pausedNode.name));
    }

    @Test
    void acceptsRestartedProcessWithSameName() {
        List<Node> fleet = network.startFleet(20);
        fleet.get(3).gossip.setMetadata(new byte[] {1});
        fleet.get(3).gossip.setMetadata(new byte[] {2});
        network.advance(MINUTE);

        Node restartedNode = network.restart(fleet.get(3));
        restartedNode.gossip.setMetadata(new byte[] {3});

        List<Node> others = List.of(fleet.get(0), fleet.get(1), fleet.get(19));
        network.advanceUntil(
                Duration.ofSeconds(3),
                () -> others.stream()
                        .allMatch(node -> node.metadataOf(restartedNode.name).equals("03")));
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3, 6, 20, 50})
    @Tag("extended")
    void newProcessFindsTheFleetByASeedThatWasKilledAndStartedAgain(int size) {
        List<Node> fleet = new ArrayList<>(network.startFleet(size));

        fleet.set(0, network.restartAlone(fleet.get(0)));
        Node newcomer = network.start("new");
        fleet.add(newcomer);

        network.advanceUntil(Duration.ofSeconds(15), () -> allSee(List.of(newcomer), fleet));
    }

    @Test
    void ignoresImplausiblyHighIncarnation() {
        List<Node> fleet = network.startFleet(3);
        Node target = fleet.get(1);
        fleet.forEach(node -> node.changes.clear());
        String initialMetadata = target.metadataOf(target.name);
        Alive forgedAlive = new Alive(1 << 30, target.name, target.address, new byte[] {1}, Alive.VERSIONS);

        for (PacketMessage message : List.of(
                new Accusation(Status.SUSPECT, 1 << 30, target.name, "m001"),
                new Accusation(Status.DEAD, 1 << 30, target.name, target.name),
                forgedAlive)) {
            fleet.forEach(node -> node.gossip.receive(target.address, message.encode()));
        }
        network.advance(MINUTE);

        assertThat(fleet).allMatch(node -> node.changes.isEmpty());
        assertThat(fleet).allMatch(node -> node.metadataOf(target.name).equals(initialMetadata));
    }

    @Test
    void memberKnowsALimitedNumberOfOthers() {
        Node node = network.start("m001");
        List<MemberState> fleet = IntStream.range(0, Membership.MAX_MEMBERS + 10)
                .mapToObj(i -> new MemberState(
                        new Alive(1, "other-" + i, node.address, new byte[0], Alive.VERSIONS), Status.ALIVE))
                .toList();
        Streams streams = new Streams(new Keyring(List.of()));

        Message state = streams.read(ByteBuffer.wrap(streams.write(new PushPull(true, fleet, new byte[0]))));
        node.gossip.handleRequest(state);
        node.gossip.receive(node.address, fleet.get(fleet.size() - 1).member().encode());

        assertThat(state)
                .isInstanceOfSatisfying(
                        PushPull.class,
                        pushPull -> assertThat(pushPull.members()).hasSize(Membership.MAX_MEMBERS));
        assertThat(node.liveMembers()).hasSize(Membership.MAX_MEMBERS);
    }

    @Test
    void damagedMessageDoesNotAffectRestOfPacket() {
        Node node = network.start("m001");
        byte[] corruptMessage = {99};
        byte[] validMessage = new Alive(1, "other", node.address, new byte[0], Alive.VERSIONS).encode();

        node.gossip.receive(
                node.address, new Packets(new Keyring(List.of())).write(List.of(corruptMessage, validMessage)));

        assertThat(node.liveMembers()).containsExactly("m001", "other");
    }

    @Test
    void metadataChangeReachesAllMembers() {
        List<Node> fleet = network.startFleet(50);

        fleet.get(7).gossip.setMetadata(new byte[] {1});
        fleet.get(7).gossip.setMetadata(new byte[] {2});

        assertThat(network.advanceUntil(
                        MINUTE,
                        () -> fleet.stream()
                                .allMatch(node -> node.metadataOf("m008").equals("02"))))
                .isLessThan(Duration.ofSeconds(3));
    }
}
