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
    private final Map<Long, Runnable> relayed = new HashMap<>();

    private final Randomness randomness;
    /** The members that have not been probed in this round. Each round uses a new random order. */
    private final List<String> round = new ArrayList<>();

    private long numbers;

    private static final class Probe {
        final Member target;
        int missingNacks;
        boolean answered;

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
        long number = numbers++;
        wire.schedule(timing.probe().multipliedBy(1 + awareness.score()), () -> {
            try {
                decide(probes.remove(number));
            } finally {
                run();
            }
        });
        Member target = next();
        if (target != null) {
            Probe probe = new Probe(target);
            probes.put(number, probe);
            probe(number, target);
            wire.schedule(timing.probeTimeout(), () -> askOthers(number, probe));
        }
    }

    private @Nullable Member next() {
        if (round.isEmpty()) {
            members.all().forEach(member -> round.add(member.name()));
            Collections.shuffle(round, new Random(randomness.nextLong()));
        }
        while (!round.isEmpty()) {
            Member next = members.get(round.remove(round.size() - 1));
            if (next != null && next.isHere() && !next.name().equals(self().name())) {
                return next;
            }
        }
        return null;
    }

    private void probe(long number, Member target) {
        List<PacketMessage> messages = new ArrayList<>(List.of(ping(number, target.name())));
        if (isSeed.test(target.address())) {
            // The target is a seed, which may have restarted and lost its member list. Announce this member to the seed
            // again. Processes that later join through the seed then learn about this member.
            messages.add(self().said());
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

    private Ping ping(long number, String node) {
        return new Ping(number, node, self().address(), self().name());
    }

    private Member self() {
        return members.self();
    }

    private void askOthers(long number, Probe probe) {
        if (probe.answered) {
            return;
        }
        Member target = probe.target;
        List<Member> helpers = members.others(
                timing.indirectProbes(),
                member -> !member.name().equals(target.name()) && member.status() == Status.ALIVE);
        // If no other member can ping the target, count that as one missing response.
        probe.missingNacks = Math.max(1, helpers.size());
        IndirectPing request =
                new IndirectPing(number, target.address(), target.name(), true, self().address(), self().name());
        helpers.forEach(helper -> sender.accept(helper.address(), List.of(request)));
        wire.request(target.address(), ping(number, target.name()), answer -> {
            if (answer instanceof Ack) {
                onAck(number);
            }
        });
    }

    /**
     * Evaluates a probe.
     *
     * @param probe the probe, or null if there was no member to probe
     */
    private void decide(@Nullable Probe probe) {
        if (probe == null) {
            return;
        }
        if (probe.answered) {
            awareness.improve();
            return;
        }
        // Each member that was asked to ping the target should report either success (ack) or failure (nack). A missing
        // report suggests that this member's own network is the problem.
        awareness.worsen(probe.missingNacks);
        members.accuse(suspicionOf(probe.target));
    }

    /** Acknowledges a ping that is addressed to this member. */
    void onPing(Ping ping, InetSocketAddress from) {
        if (ping.node().isEmpty() || ping.node().equals(self().name())) {
            sender.accept(ping.source().getPort() == 0 ? from : ping.source(), List.of(new Ack(ping.seqNo())));
        }
    }

    /** Pings a member on behalf of another member. */
    void onIndirectPing(IndirectPing request, InetSocketAddress from) {
        InetSocketAddress asker = request.source().getPort() == 0 ? from : request.source();
        long number = numbers++;
        relayed.put(number, () -> sender.accept(asker, List.of(new Ack(request.seqNo()))));
        sender.accept(request.target(), List.of(ping(number, request.node())));
        wire.schedule(timing.probeTimeout(), () -> {
            if (relayed.remove(number) != null && request.nack()) {
                sender.accept(asker, List.of(new Nack(request.seqNo())));
            }
        });
    }

    void onAck(long number) {
        Probe probe = probes.get(number);
        if (probe != null) {
            probe.answered = true;
        }
        Runnable relay = relayed.remove(number);
        if (relay != null) {
            relay.run();
        }
    }

    void onNack(long number) {
        Probe probe = probes.get(number);
        if (probe != null) {
            probe.missingNacks--;
        }
    }
}
