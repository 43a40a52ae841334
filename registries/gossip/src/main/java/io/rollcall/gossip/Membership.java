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
    private final Consumer<Member> changed;
    private final Roster all;
    /** The names of the members that died or left. */
    private final Set<String> absent = new HashSet<>();

    private boolean leaving;
    private boolean isLearning;
    private boolean hasSurplus;

    /** Creates the member list, starting with the members in {@code parts.known()}. */
    Membership(Gossip.Parts parts, Broadcasts broadcasts, Awareness awareness) {
        this.name = parts.self().node();
        this.timing = parts.timing();
        this.wire = parts.wire();
        this.randomness = parts.randomness();
        this.broadcasts = broadcasts;
        this.awareness = awareness;
        this.changed = parts.changed();
        this.all = parts.known();
        all.put(Member.alive(parts.self(), wire.nanoTime()));
    }

    Member self() {
        return Objects.requireNonNull(all.findByName(name));
    }

    /**
     * Returns the number of live members, including this member. Members that died or left are not counted. The result
     * determines how many members are expected to confirm a suspicion.
     */
    int size() {
        return all.size() - absent.size();
    }

    /** Returns all known members, including the members that died or left. */
    List<Member> all() {
        return all;
    }

    @Nullable
    Member get(String name) {
        return all.findByName(name);
    }

    /** Sets the metadata of this member and queues an alive message. */
    void say(byte[] meta) {
        say(self().incarnation() + 1, meta);
    }

    private void say(long incarnation, byte[] meta) {
        Member self = self();
        Alive said = self.said();
        Alive update = new Alive(incarnation, said.node(), said.address(), meta, said.versions());
        all.put(new Member(update, self.status(), self.since(), null));
        broadcast(name, update);
    }

    /**
     * Announces that this member is leaving. If another member suspects this member after this call, this member no
     * longer responds that it is alive.
     */
    void leave() {
        leaving = true;
        accuse(new Accusation(Status.DEAD, self().incarnation(), name, name));
    }

    private void refute(long accused) {
        if (!leaving) {
            say(Math.max(accused, self().incarnation()) + 1, self().said().meta());
            awareness.worsen(1);
        }
    }

    private void broadcast(String subject, PacketMessage update) {
        if (!isLearning || subject.equals(name)) {
            broadcasts.add(subject, update.encode());
        }
    }

    void alive(Alive update) {
        Member member = all.findByName(update.node());
        if (member != null && skips(update.incarnation(), member)) {
            return;
        }
        if (update.node().equals(name)) {
            handleOwnAlive(update);
            return;
        }
        if (member == null && all.size() >= MAX_MEMBERS) {
            reportSurplus(update);
            return;
        }
        if (member != null) {
            boolean moved = !member.address().equals(update.address());
            if (moved ? member.isHere() : update.incarnation() <= member.incarnation()) {
                return; // The message is stale, or comes from another process with the same name.
            }
        }
        long since = member == null || member.status() != Status.ALIVE ? wire.nanoTime() : member.since();
        applyAndBroadcast(new Member(update, Status.ALIVE, since, null), update);
    }

    private void handleOwnAlive(Alive update) {
        Member self = self();
        boolean known = update.incarnation() < self.incarnation()
                || (update.incarnation() == self.incarnation() && update.hasSameContent(self.said()));
        if (!known) {
            reportNameConflict(update);
            refute(update.incarnation());
        }
    }

    private void reportSurplus(Alive update) {
        if (!hasSurplus) {
            hasSurplus = true;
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
    private static boolean skips(long incarnation, Member known) {
        return incarnation - known.incarnation() > MAX_INCARNATION_JUMP;
    }

    void accuse(Accusation update) {
        Member member = all.findByName(update.node());
        if (member == null
                || !member.isHere()
                || update.incarnation() < member.incarnation()
                || skips(update.incarnation(), member)) {
            return;
        }
        if (member.name().equals(name) && !(leaving && update.from().equals(name))) {
            refute(update.incarnation());
        } else if (update.status() == Status.SUSPECT) {
            suspect(member, update);
        } else {
            Status status = update.from().equals(update.node()) ? Status.LEFT : Status.DEAD;
            applyAndBroadcast(
                    new Member(member.said().in(update.incarnation()), status, wire.nanoTime(), null), update);
        }
    }

    private void suspect(Member member, Accusation update) {
        Suspicion suspicion = member.suspicion();
        if (suspicion == null) {
            suspicion = new Suspicion(update.from(), timing, size());
            Alive said = member.said().in(update.incarnation());
            applyAndBroadcast(new Member(said, Status.SUSPECT, wire.nanoTime(), suspicion), update);
        } else if (suspicion.confirm(update.from())) {
            broadcast(member.name(), update);
        } else {
            return;
        }
        decideLater(member.name(), suspicion);
    }

    private void decideLater(String suspect, Suspicion suspicion) {
        Member member = Objects.requireNonNull(all.findByName(suspect));
        Duration passed = Duration.ofNanos(wire.nanoTime() - member.since());
        wire.schedule(suspicion.length().minus(passed), () -> {
            Member now = all.findByName(suspect);
            if (now != null && now.suspicion() == suspicion) {
                accuse(new Accusation(Status.DEAD, now.incarnation(), suspect, name));
            }
        });
    }

    private void applyAndBroadcast(Member member, PacketMessage update) {
        all.put(member);
        if (member.isHere()) {
            absent.remove(member.name());
        } else {
            absent.add(member.name());
        }
        broadcast(member.name(), update);
        changed.accept(member);
    }

    /**
     * Merges the member list of another member. If the received list reports a member as dead, this method only marks
     * that member as suspected. The report may be wrong, because the sender itself may have been cut off from the
     * network.
     */
    void merge(List<MemberState> others) {
        // A member that has just joined does not gossip the member list that it receives. The other members already
        // know each other.
        isLearning = size() == 1;
        try {
            others.forEach(this::merge);
        } finally {
            isLearning = false;
        }
    }

    private void merge(MemberState known) {
        Alive member = known.member();
        switch (known.status()) {
            case ALIVE -> alive(member);
            case LEFT -> accuse(new Accusation(Status.DEAD, member.incarnation(), member.node(), member.node()));
            case SUSPECT, DEAD -> accuse(new Accusation(Status.SUSPECT, member.incarnation(), member.node(), name));
        }
    }

    /** Returns the state of all known members for a state exchange. */
    List<MemberState> state() {
        return all.stream()
                .map(member -> new MemberState(member.said(), member.status()))
                .toList();
    }

    /** Evicts and returns the members that died or left more than {@code gossipToDead} ago. */
    List<Member> forget() {
        if (absent.isEmpty()) {
            return List.of(); // This is the common case on a hot path.
        }
        long before = wire.nanoTime() - timing.gossipToDead().toNanos();
        List<Member> gone = absent.stream()
                .map(each -> Objects.requireNonNull(all.findByName(each)))
                .filter(member -> member.since() - before < 0)
                .toList();
        gone.forEach(member -> {
            absent.remove(member.name());
            all.remove(member.name());
        });
        return gone;
    }

    /** Returns up to {@code count} random members that match the predicate, excluding this member. */
    List<Member> others(int count, Predicate<Member> fitting) {
        List<Member> chosen = new ArrayList<>(count);
        // Pick members at random with a limited number of tries, as memberlist does. This is fast in a large cluster,
        // but may miss a matching member in a small cluster.
        for (int tries = 3 * all.size(); tries > 0 && chosen.size() < count; tries--) {
            Member member = all.get(randomness.nextInt(all.size()));
            if (!member.name().equals(name) && !chosen.contains(member) && fitting.test(member)) {
                chosen.add(member);
            }
        }
        return chosen;
    }
}
