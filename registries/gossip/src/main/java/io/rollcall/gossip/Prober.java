package io.rollcall.gossip;

import io.rollcall.gossip.Messages.Accusation;
import io.rollcall.gossip.Messages.Ack;
import io.rollcall.gossip.Messages.IndirectPing;
import io.rollcall.gossip.Messages.Nack;
import io.rollcall.gossip.Messages.PacketMessage;
import io.rollcall.gossip.Messages.Ping;
import io.rollcall.random.Randomness;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The SWIM failure detector. It pings the members one at a time, in repeated rounds. If a member does not respond, it
 * is pinged indirectly through other members, and directly over TCP. If those pings also fail, the member is suspected.
 * This class is not thread-safe.
 */
final class Prober {
    private final Membership members;
    private final GossipTiming timing;
    private final Wire wire;
    private final Awareness awareness;
    private final BiConsumer<InetSocketAddress, List<PacketMessage>> sender;
    private final Predicate<InetSocketAddress> isSeed;
    private final Map<Long, Probe> probes = new HashMap<>();
    /** The actions that forward acks for indirect pings, by sequence number. */
    private final Map<Long, Runnable> relays = new HashMap<>();

    private final Randomness randomness;
    /** The members that have not been probed in this round. Each round uses a new random order. */
    private final List<String> round = new ArrayList<>();

    private long nextSeqNo;

    private static final class Probe {
        final Member target;
        int missingNacks;
        boolean acknowledged;

        Probe(Member target) {
            this.target = target;
        }
    }

    /**
     * Creates a prober.
     *
     * @param sender the function that sends messages in one packet
     */
    Prober(
            Gossip.Parts parts,
            Membership members,
            Awareness awareness,
            BiConsumer<InetSocketAddress, List<PacketMessage>> sender) {
        this.members = members;
        this.timing = parts.timing();
        this.wire = parts.wire();
        this.awareness = awareness;
        this.sender = sender;
        this.isSeed = parts.isSeed();
        this.randomness = parts.randomness();
    }

    /**
     * Pings the next member. After the probe interval, the result is evaluated and the following member is pinged.
     * Probing continues even if the evaluation throws an exception.
     */
    void run() {
        long seqNo = nextSeqNo++;
        wire.schedule(timing.probeInterval().multipliedBy(1 + awareness.score()), () -> {
            try {
                evaluateProbe(probes.remove(seqNo));
            } finally {
                run();
            }
        });
        Member target = nextTarget();
        if (target != null) {
            Probe probe = new Probe(target);
            probes.put(seqNo, probe);
            sendProbe(seqNo, target);
            wire.schedule(timing.probeTimeout(), () -> probeIndirectly(seqNo, probe));
        }
    }

    private @Nullable Member nextTarget() {
        if (round.isEmpty()) {
            members.all().forEach(member -> round.add(member.name()));
            Collections.shuffle(round, new Random(randomness.nextLong()));
        }
        while (!round.isEmpty()) {
            Member candidate = members.get(round.remove(round.size() - 1));
            if (candidate != null && candidate.isLive() && !candidate.name().equals(self().name())) {
                return candidate;
            }
        }
        return null;
    }

    private void sendProbe(long seqNo, Member target) {
        List<PacketMessage> messages = new ArrayList<>(List.of(newPing(seqNo, target.name())));
        if (isSeed.test(target.address())) {
            // The target is a seed, which may have restarted and lost its member list. Announce this member to the seed
            // again. Processes that later join through the seed then learn about this member.
            messages.add(self().aliveMessage());
        }
        if (target.status() == Status.SUSPECT && timing.lifeguard()) {
            // Tell the target that it is suspected, so that it can immediately announce that it is alive. Lifeguard
            // calls this the buddy system.
            messages.add(suspicionOf(target));
        }
        sender.accept(target.address(), messages);
    }

    private Accusation suspicionOf(Member target) {
        return new Accusation(Status.SUSPECT, target.incarnation(), target.name(), self().name());
    }

    private Ping newPing(long seqNo, String node) {
        return new Ping(seqNo, node, self().address(), self().name());
    }

    private Member self() {
        return members.self();
    }

    private void probeIndirectly(long seqNo, Probe probe) {
        if (probe.acknowledged) {
            return;
        }
        Member target = probe.target;
        List<Member> helpers = members.pickRandomPeers(
                timing.indirectProbes(),
                member -> !member.name().equals(target.name()) && member.status() == Status.ALIVE);
        // If no other member can ping the target, count that as one missing response.
        probe.missingNacks = Math.max(1, helpers.size());
        IndirectPing request =
                new IndirectPing(seqNo, target.address(), target.name(), true, self().address(), self().name());
        helpers.forEach(helper -> sender.accept(helper.address(), List.of(request)));
        wire.request(target.address(), newPing(seqNo, target.name()), response -> {
            if (response instanceof Ack) {
                onAck(seqNo);
            }
        });
    }

    /**
     * Evaluates a probe.
     *
     * @param probe the probe, or null if there was no member to probe
     */
    private void evaluateProbe(@Nullable Probe probe) {
        if (probe == null) {
            return;
        }
        if (probe.acknowledged) {
            awareness.improve();
            return;
        }
        // Each member that was asked to ping the target should report either success (ack) or failure (nack). A missing
        // report suggests that this member's own network is the problem.
        awareness.worsen(probe.missingNacks);
        members.onAccusation(suspicionOf(probe.target));
    }

    /** Acknowledges a ping that is addressed to this member. */
    void onPing(Ping ping, InetSocketAddress remoteAddress) {
        if (ping.node().isEmpty() || ping.node().equals(self().name())) {
            sender.accept(ping.source().getPort() == 0 ? remoteAddress : ping.source(), List.of(new Ack(ping.seqNo())));
        }
    }

    /** Pings a member on behalf of another member. */
    void onIndirectPing(IndirectPing request, InetSocketAddress remoteAddress) {
        InetSocketAddress requester = request.source().getPort() == 0 ? remoteAddress : request.source();
        long seqNo = nextSeqNo++;
        relays.put(seqNo, () -> sender.accept(requester, List.of(new Ack(request.seqNo()))));
        sender.accept(request.target(), List.of(newPing(seqNo, request.node())));
        wire.schedule(timing.probeTimeout(), () -> {
            if (relays.remove(seqNo) != null && request.nack()) {
                sender.accept(requester, List.of(new Nack(request.seqNo())));
            }
        });
    }

    void onAck(long seqNo) {
        Probe probe = probes.get(seqNo);
        if (probe != null) {
            probe.acknowledged = true;
        }
        Runnable relay = relays.remove(seqNo);
        if (relay != null) {
            relay.run();
        }
    }

    void onNack(long seqNo) {
        Probe probe = probes.get(seqNo);
        if (probe != null) {
            probe.missingNacks--;
        }
    }
}
