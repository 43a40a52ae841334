package io.rollcall.gossip;

import io.rollcall.gossip.Messages.Accusation;
import io.rollcall.gossip.Messages.Alive;
import io.rollcall.gossip.Messages.MemberState;
import io.rollcall.gossip.Messages.PacketMessage;
import io.rollcall.random.Randomness;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The member list, maintained according to the SWIM protocol. Each member has a version number for its own state, which
 * SWIM calls the incarnation number. Only the member itself increments this number. If two messages about a member
 * conflict, the message with the higher number applies. If the numbers are equal, "dead" overrides "suspect", and
 * "suspect" overrides "alive". Every change is gossiped to other members. This class is not thread-safe.
 */
final class Membership {
    private static final Logger LOG = LoggerFactory.getLogger(Membership.class);
    /** The maximum number of known members, including this member. A full list takes about 20 MB of heap. */
    static final int MAX_MEMBERS = 20_000;

    /**
     * The maximum amount by which one message may raise a member's incarnation number (the 32-bit version of its
     * state). A member that changes once per second would need eight years for such an increase.
     */
    private static final long MAX_INCARNATION_JUMP = 1 << 28;

    private final String name;
    private final GossipTiming timing;
    private final Wire wire;
    private final Randomness randomness;
    private final Broadcasts broadcasts;
    private final Awareness awareness;
    private final Consumer<Member> onMemberChange;
    private final Roster roster;
    /** The names of the members that died or left. */
    private final Set<String> departedNames = new HashSet<>();

    private boolean leaving;
    private boolean isInitialMerge;
    private boolean overflowLogged;

    /** Creates the member list, starting with the members in {@code parts.roster()}. */
    Membership(Gossip.Parts parts, Broadcasts broadcasts, Awareness awareness) {
        this.name = parts.self().node();
        this.timing = parts.timing();
        this.wire = parts.wire();
        this.randomness = parts.randomness();
        this.broadcasts = broadcasts;
        this.awareness = awareness;
        this.onMemberChange = parts.onMemberChange();
        this.roster = parts.roster();
        roster.put(Member.alive(parts.self(), wire.nanoTime()));
    }

    Member self() {
        return Objects.requireNonNull(roster.findByName(name));
    }

    /**
     * Returns the number of live members, including this member. Members that died or left are not counted. The result
     * determines how many members are expected to confirm a suspicion.
     */
    int size() {
        return roster.size() - departedNames.size();
    }

    /** Returns all known members, including the members that died or left. */
    List<Member> all() {
        return roster;
    }

    @Nullable
    Member get(String name) {
        return roster.findByName(name);
    }

    /** Sets the metadata of this member and queues an alive message. */
    void setMetadata(byte[] meta) {
        announceSelf(self().incarnation() + 1, meta);
    }

    private void announceSelf(long incarnation, byte[] meta) {
        Member self = self();
        Alive aliveMessage = self.aliveMessage();
        Alive update =
                new Alive(incarnation, aliveMessage.node(), aliveMessage.address(), meta, aliveMessage.versions());
        roster.put(new Member(update, self.status(), self.statusChangeNanos(), null));
        broadcast(name, update);
    }

    /**
     * Announces that this member is leaving. If another member suspects this member after this call, this member no
     * longer responds that it is alive.
     */
    void leave() {
        leaving = true;
        onAccusation(new Accusation(Status.DEAD, self().incarnation(), name, name));
    }

    private void refute(long accusedIncarnation) {
        if (!leaving) {
            announceSelf(
                    Math.max(accusedIncarnation, self().incarnation()) + 1,
                    self().aliveMessage().meta());
            awareness.worsen(1);
        }
    }

    private void broadcast(String subject, PacketMessage update) {
        if (!isInitialMerge || subject.equals(name)) {
            broadcasts.add(subject, update.encode());
        }
    }

    void onAlive(Alive update) {
        Member member = roster.findByName(update.node());
        if (member != null && isImplausibleJump(update.incarnation(), member)) {
            return;
        }
        if (update.node().equals(name)) {
            handleOwnAlive(update);
            return;
        }
        if (member == null && roster.size() >= MAX_MEMBERS) {
            reportOverflow(update);
            return;
        }
        if (member != null) {
            boolean moved = !member.address().equals(update.address());
            if (moved ? member.isLive() : update.incarnation() <= member.incarnation()) {
                return; // The message is stale, or comes from another process with the same name.
            }
        }
        long statusChangeNanos =
                member == null || member.status() != Status.ALIVE ? wire.nanoTime() : member.statusChangeNanos();
        applyAndBroadcast(new Member(update, Status.ALIVE, statusChangeNanos, null), update);
    }

    private void handleOwnAlive(Alive update) {
        Member self = self();
        boolean isKnown = update.incarnation() < self.incarnation()
                || (update.incarnation() == self.incarnation() && update.hasSameContent(self.aliveMessage()));
        if (!isKnown) {
            reportNameConflict(update);
            refute(update.incarnation());
        }
    }

    private void reportOverflow(Alive update) {
        if (!overflowLogged) {
            overflowLogged = true;
            LOG.warn(
                    "gossip: ignoring {} and any further new members, because this process already knows {} members"
                            + " (the maximum). They get no calls. Next: split the cluster, or use a registry.",
                    update.node(),
                    MAX_MEMBERS);
        }
    }

    private void reportNameConflict(Alive update) {
        if (!update.address().equals(self().address()) && !leaving) {
            LOG.error(
                    "gossip: {} at {} has the name of this member, at {} (expected: one member for each name)."
                            + " Next: give each member a unique name, or remove the name option.",
                    update.node(),
                    update.address(),
                    self().address());
        }
    }

    /**
     * Returns whether the incarnation number (the version of a member's state) in a message is implausibly high. A
     * member that is wrongly reported as dead must respond with a higher number. That would be impossible after a
     * message with the maximum number, so such messages are ignored.
     */
    private static boolean isImplausibleJump(long incarnation, Member member) {
        return incarnation - member.incarnation() > MAX_INCARNATION_JUMP;
    }

    void onAccusation(Accusation update) {
        Member member = roster.findByName(update.node());
        if (member == null
                || !member.isLive()
                || update.incarnation() < member.incarnation()
                || isImplausibleJump(update.incarnation(), member)) {
            return;
        }
        if (member.name().equals(name) && !(leaving && update.accuser().equals(name))) {
            refute(update.incarnation());
        } else if (update.status() == Status.SUSPECT) {
            suspect(member, update);
        } else {
            Status status = update.accuser().equals(update.node()) ? Status.LEFT : Status.DEAD;
            applyAndBroadcast(
                    new Member(
                            member.aliveMessage().withIncarnation(update.incarnation()), status, wire.nanoTime(), null),
                    update);
        }
    }

    private void suspect(Member member, Accusation update) {
        Suspicion suspicion = member.suspicion();
        if (suspicion == null) {
            suspicion = new Suspicion(update.accuser(), timing, size());
            Alive aliveMessage = member.aliveMessage().withIncarnation(update.incarnation());
            applyAndBroadcast(new Member(aliveMessage, Status.SUSPECT, wire.nanoTime(), suspicion), update);
        } else if (suspicion.confirm(update.accuser())) {
            broadcast(member.name(), update);
        } else {
            return;
        }
        scheduleSuspicionTimeout(member.name(), suspicion);
    }

    private void scheduleSuspicionTimeout(String suspect, Suspicion suspicion) {
        Member member = Objects.requireNonNull(roster.findByName(suspect));
        Duration elapsedTime = Duration.ofNanos(wire.nanoTime() - member.statusChangeNanos());
        wire.schedule(suspicion.timeout().minus(elapsedTime), () -> {
            Member currentMember = roster.findByName(suspect);
            if (currentMember != null && currentMember.suspicion() == suspicion) {
                onAccusation(new Accusation(Status.DEAD, currentMember.incarnation(), suspect, name));
            }
        });
    }

    private void applyAndBroadcast(Member member, PacketMessage update) {
        roster.put(member);
        if (member.isLive()) {
            departedNames.remove(member.name());
        } else {
            departedNames.add(member.name());
        }
        broadcast(member.name(), update);
        onMemberChange.accept(member);
    }

    /**
     * Merges the member list of another member. If the received list reports a member as dead, this method only marks
     * that member as suspected. The report may be wrong, because the sender itself may have been cut off from the
     * network.
     */
    void merge(List<MemberState> remoteStates) {
        // A member that has just joined does not gossip the member list that it receives. The other members already
        // know each other.
        isInitialMerge = size() == 1;
        try {
            remoteStates.forEach(this::merge);
        } finally {
            isInitialMerge = false;
        }
    }

    private void merge(MemberState state) {
        Alive member = state.member();
        switch (state.status()) {
            case ALIVE -> onAlive(member);
            case LEFT -> onAccusation(new Accusation(Status.DEAD, member.incarnation(), member.node(), member.node()));
            case SUSPECT, DEAD ->
                onAccusation(new Accusation(Status.SUSPECT, member.incarnation(), member.node(), name));
        }
    }

    /** Returns the state of all known members for a state exchange. */
    List<MemberState> state() {
        return roster.stream()
                .map(member -> new MemberState(member.aliveMessage(), member.status()))
                .toList();
    }

    /** Evicts and returns the members that died or left more than {@code gossipToDead} ago. */
    List<Member> evictDeparted() {
        if (departedNames.isEmpty()) {
            return List.of(); // This is the common case on a hot path.
        }
        long cutoffNanos = wire.nanoTime() - timing.gossipToDead().toNanos();
        List<Member> evictedMembers = departedNames.stream()
                .map(memberName -> Objects.requireNonNull(roster.findByName(memberName)))
                .filter(member -> member.statusChangeNanos() - cutoffNanos < 0)
                .toList();
        evictedMembers.forEach(member -> {
            departedNames.remove(member.name());
            roster.remove(member.name());
        });
        return evictedMembers;
    }

    /** Returns up to {@code count} random members that match the predicate, excluding this member. */
    List<Member> pickRandomPeers(int count, Predicate<Member> filter) {
        List<Member> peers = new ArrayList<>(count);
        // Pick members at random with a limited number of tries, as memberlist does. This is fast in a large cluster,
        // but may miss a matching member in a small cluster.
        for (int tries = 3 * roster.size(); tries > 0 && peers.size() < count; tries--) {
            Member member = roster.get(randomness.nextInt(roster.size()));
            if (!member.name().equals(name) && !peers.contains(member) && filter.test(member)) {
                peers.add(member);
            }
        }
        return peers;
    }
}
