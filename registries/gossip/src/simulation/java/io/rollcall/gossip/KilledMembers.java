package io.rollcall.gossip;

import io.rollcall.gossip.Messages.PushPull;
import io.rollcall.gossip.Messages.User;
import io.rollcall.gossip.VirtualNetwork.Change;
import io.rollcall.gossip.VirtualNetwork.Node;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;

/**
 * The results of simulating failure detection with the {@code lan} profile. Times are in protocol periods of one
 * second.
 *
 * @param detectionTimes for each killed member, the time until another member first suspected it
 * @param propagationTimes for each killed member, the additional time until all other members knew that it was dead
 * @param bytes the bytes per second that an idle member sent, excluding state exchanges
 * @param exchangeBytes the average bytes per second that a member sends for state exchanges
 */
public record KilledMembers(List<Double> detectionTimes, List<Double> propagationTimes, double bytes, double exchangeBytes) {
    private static final GossipTiming TIMING = GossipTiming.LAN;
    private static final Duration AWAIT_TIMEOUT = Duration.ofMinutes(5);
    private static final int QUIET_SECONDS = 5;

    /**
     * Runs simulations until at least {@code kills} members were killed. Each step kills 1% of the members, and at
     * least one member.
     */
    public static KilledMembers simulate(int members, int kills, long seed) {
        KilledMembers results = new KilledMembers(new ArrayList<>(), new ArrayList<>(), 0, measureExchangeBytes(members));
        Random random = new Random(seed);
        double bytes = 0;
        int runs = 0;
        for (; results.propagationTimes.size() < kills; runs++) {
            VirtualNetwork network = new VirtualNetwork(random.nextLong(), TIMING);
            List<Node> fleet = network.createCluster(members);
            network.advance(Duration.ofSeconds(2));
            long initialBytes = network.bytes();
            network.advance(Duration.ofSeconds(QUIET_SECONDS));
            bytes += (double) (network.bytes() - initialBytes) / QUIET_SECONDS / members;
            results.kill(network, fleet, Math.max(1, members / 100), random);
        }
        return new KilledMembers(results.detectionTimes, results.propagationTimes, bytes / runs, results.exchangeBytes);
    }

    private void kill(VirtualNetwork network, List<Node> fleet, int count, Random random) {
        List<Node> survivors = new ArrayList<>(fleet);
        Collections.shuffle(survivors, random);
        Map<String, Long> deaths = new HashMap<>();
        for (int i = 0; i < count; i++) {
            Node victim = survivors.remove(survivors.size() - 1);
            victim.kill();
            deaths.put(victim.name, network.now());
            network.advance(Duration.ofMillis(random.nextInt(100)));
        }
        network.advanceUntil(AWAIT_TIMEOUT, () -> survivors.stream().allMatch(node -> node.countChanges(Status.DEAD) >= count));
        Map<String, Long> firstChangeTimes = new HashMap<>();
        Map<String, Long> lastChangeTimes = new HashMap<>();
        survivors.stream().flatMap(node -> node.changes.stream()).forEach(change -> {
            firstChangeTimes.merge(change.member(), change.time(), Math::min);
            lastChangeTimes.merge(change.member(), change.time(), Math::max);
        });
        deaths.forEach((name, death) -> {
            long suspicion = Objects.requireNonNull(firstChangeTimes.get(name));
            detectionTimes.add(periods(suspicion - death));
            propagationTimes.add(periods(Objects.requireNonNull(lastChangeTimes.get(name)) - suspicion));
        });
    }

    private static double periods(long nanos) {
        return (double) nanos / TIMING.probeInterval().toNanos();
    }

    /**
     * Returns the state exchange traffic. Each member starts one exchange per interval, and both sides send their full
     * state.
     */
    private static double measureExchangeBytes(int members) {
        List<Node> fleet = new VirtualNetwork(0, TIMING).createCluster(members);
        Gossip gossip = fleet.get(0).gossip;
        fleet.forEach(node -> gossip.receive(node.address, new User(SerfLayer.encodeIntent(SerfLayer.JOIN, node.name, 1)).encode()));
        PushPull state = (PushPull) Objects.requireNonNull(gossip.handleRequest(new PushPull(false, List.of(), new byte[0])));
        int length = new Streams(new Keyring(List.of())).write(state).length;
        return 2.0 * length / TIMING.exchangeInterval(members).toSeconds();
    }
}
