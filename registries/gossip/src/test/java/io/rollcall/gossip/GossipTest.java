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

    private static boolean allSee(List<Node> observers, List<Node> seen) {
        List<String> names = seen.stream().map(node -> node.name).sorted().toList();
        return observers.stream().allMatch(node -> node.sees().equals(names));
    }

    @Test
    void allMembersKnowEachOtherAndStaySo() {
        List<Node> fleet = network.fleet(50);
        fleet.forEach(node -> node.changes.clear());

        network.pass(Duration.ofMinutes(10));

        assertThat(fleet).allMatch(node -> node.changes.isEmpty());
        assertThat(allSee(fleet, fleet)).isTrue();
    }

    @Test
    void killedMemberIsNoticedByAll() {
        List<Node> fleet = network.fleet(50);
        List<Node> others = fleet.subList(1, 50);

        fleet.get(0).kill();

        assertThat(network.until(MINUTE, () -> allSee(others, others))).isLessThan(Duration.ofSeconds(20));
        assertThat(others).allMatch(node -> node.changes.toString().contains("m001 DEAD"));
    }

    @Test
    @Tag("F81")
    void killedMemberIsNoticedAsSoonAfterAnotherHasLeft() {
        List<Node> fleet = network.fleet(3);
        fleet.get(2).gossip.leave(fleet.get(2)::kill);
        List<Node> rest = fleet.subList(0, 2);
        network.until(Duration.ofSeconds(3), () -> allSee(rest, rest));

        fleet.get(1).kill();

        assertThat(network.until(MINUTE, () -> allSee(rest.subList(0, 1), rest.subList(0, 1))))
                .isLessThan(Duration.ofSeconds(7));
    }

    @Test
    void leavingMemberIsRemovedWithoutSuspicion() {
        List<Node> fleet = network.fleet(50);
        fleet.forEach(node -> node.changes.clear());
        Node leaver = fleet.get(10);

        leaver.gossip.leave(leaver::kill);
        network.pass(Duration.ofSeconds(3));

        assertThat(fleet)
                .filteredOn(node -> node != leaver)
                .allMatch(node -> node.changes.toString().equals("[m011 LEFT]"));
    }

    @ParameterizedTest
    @ValueSource(doubles = {0.05, 0.15, 0.3})
    @Tag("extended")
    void packetLossRemovesNoMember(double loss) {
        List<Node> fleet = network.fleet(50);
        fleet.forEach(node -> node.changes.clear());

        network.lose(loss);
        network.pass(Duration.ofMinutes(10));

        assertThat(fleet).flatMap(node -> node.changes).noneMatch(change -> change.status() == Status.DEAD);
    }

    @Test
    @Tag("F83")
    @Tag("extended")
    void slowMembersHaveNoOthersRemoved() {
        int withoutLifeguard = SlowMembers.in(1, 3, false, 1).falseAlarms();

        assertThat(withoutLifeguard).isGreaterThan(50);
        assertThat(SlowMembers.in(1, 3, true, 1).falseAlarms()).isLessThan(withoutLifeguard / 20);
    }

    @Test
    void roundThatFailsIsFollowedByOthers() {
        List<Node> fleet = network.fleet(3);
        Node observer = fleet.get(0);

        observer.cannotSendTo(fleet.get(1));
        network.pass(MINUTE);
        fleet.get(1).kill(); // Otherwise, it would spread the update.
        fleet.get(2).kill();
        network.pass(MINUTE);

        assertThat(observer.failures()).isPositive();
        assertThat(observer.changes.toString()).contains("m003 DEAD");
    }

    @Test
    void memberReachableByOnlyOnePeerStaysAlive() {
        List<Node> fleet = network.fleet(20);
        Node deaf = fleet.get(1);
        Node silent = fleet.get(2);

        network.cut((from, to) -> from == silent && to == deaf);
        network.pass(Duration.ofMinutes(10));

        assertThat(fleet).flatMap(node -> node.changes).noneMatch(change -> change.status() == Status.DEAD);
    }

    @ParameterizedTest
    @ValueSource(ints = {20, 600, 7200})
    @Tag("extended")
    void halvesOfASplitFleetMeetAgainWithoutSeeds(int seconds) {
        List<Node> fleet = network.fleet(20);
        List<Node> left = fleet.subList(0, 10);
        List<Node> right = fleet.subList(10, 20);

        network.cut((from, to) -> left.contains(from) != left.contains(to));
        network.pass(Duration.ofSeconds(seconds));
        if (seconds > MINUTE.toSeconds()) {
            assertThat(allSee(left, left) && allSee(right, right)).isTrue();
        }
        network.cut((from, to) -> false);

        network.until(MINUTE.multipliedBy(2), () -> allSee(fleet, fleet));
    }

    @Test
    void pausedMemberRecoversWithoutAffectingOthers() {
        List<Node> fleet = network.fleet(20);
        Node still = fleet.get(3);
        fleet.forEach(node -> node.changes.clear());

        still.standStill(Duration.ofSeconds(40));
        network.pass(Duration.ofSeconds(39));
        assertThat(fleet.get(0).sees()).doesNotContain(still.name);

        network.until(MINUTE, () -> allSee(fleet, fleet));
        assertThat(fleet)
                .flatMap(node -> node.changes)
                .filteredOn(change -> change.status() == Status.DEAD)
                .allMatch(change -> change.member().equals(still.name));
    }

    @Test
    void acceptsRestartedProcessWithSameName() {
        List<Node> fleet = network.fleet(20);
        fleet.get(3).gossip.say(new byte[] {1});
        fleet.get(3).gossip.say(new byte[] {2});
        network.pass(MINUTE);

        Node next = network.restart(fleet.get(3));
        next.gossip.say(new byte[] {3});

        List<Node> others = List.of(fleet.get(0), fleet.get(1), fleet.get(19));
        network.until(
                Duration.ofSeconds(3),
                () -> others.stream()
                        .allMatch(node -> node.lastWordOf(next.name).equals("03")));
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3, 6, 20, 50})
    void newProcessFindsTheFleetByASeedThatWasKilledAndStartedAgain(int size) {
        List<Node> fleet = new ArrayList<>(network.fleet(size));

        fleet.set(0, network.restartAlone(fleet.get(0)));
        Node newcomer = network.start("new");
        fleet.add(newcomer);

        network.until(Duration.ofSeconds(15), () -> allSee(List.of(newcomer), fleet));
    }

    @Test
    void ignoresImplausiblyHighIncarnation() {
        List<Node> fleet = network.fleet(3);
        Node accused = fleet.get(1);
        fleet.forEach(node -> node.changes.clear());
        String before = accused.lastWordOf(accused.name);
        Alive forged = new Alive(1 << 30, accused.name, accused.address, new byte[] {1}, Alive.VERSIONS);

        for (PacketMessage statement : List.of(
                new Accusation(Status.SUSPECT, 1 << 30, accused.name, "m001"),
                new Accusation(Status.DEAD, 1 << 30, accused.name, accused.name),
                forged)) {
            fleet.forEach(node -> node.gossip.receive(accused.address, statement.encode()));
        }
        network.pass(MINUTE);

        assertThat(fleet).allMatch(node -> node.changes.isEmpty());
        assertThat(fleet).allMatch(node -> node.lastWordOf(accused.name).equals(before));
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
        node.gossip.answer(state);
        node.gossip.receive(node.address, fleet.get(fleet.size() - 1).member().encode());

        assertThat(state)
                .isInstanceOfSatisfying(
                        PushPull.class, read -> assertThat(read.members()).hasSize(Membership.MAX_MEMBERS));
        assertThat(node.sees()).hasSize(Membership.MAX_MEMBERS);
    }

    @Test
    void damagedMessageDoesNotAffectRestOfPacket() {
        Node node = network.start("m001");
        byte[] damaged = {99};
        byte[] news = new Alive(1, "other", node.address, new byte[0], Alive.VERSIONS).encode();

        node.gossip.receive(node.address, new Packets(new Keyring(List.of())).write(List.of(damaged, news)));

        assertThat(node.sees()).containsExactly("m001", "other");
    }

    @Test
    void metadataChangeReachesAllMembers() {
        List<Node> fleet = network.fleet(50);

        fleet.get(7).gossip.say(new byte[] {1});
        fleet.get(7).gossip.say(new byte[] {2});

        assertThat(network.until(
                        MINUTE,
                        () -> fleet.stream()
                                .allMatch(node -> node.lastWordOf("m008").equals("02"))))
                .isLessThan(Duration.ofSeconds(3));
    }
}
