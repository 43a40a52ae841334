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
 * @param suspected for each killed member, the time until another member first suspected it
 * @param known for each killed member, the additional time until all other members knew that it was dead
 * @param bytes the bytes per second that an idle member sent, excluding state exchanges
 * @param exchanged the average bytes per second that a member sends for state exchanges
 */
public record KilledMembers(List<Double> suspected, List<Double> known, double bytes, double exchanged) {
    private static final GossipTiming TIMING = GossipTiming.LAN;
    private static final Duration AWAIT_TIMEOUT = Duration.ofMinutes(5);
    private static final int QUIET_SECONDS = 5;

    /**
     * Runs simulations until at least {@code kills} members were killed. Each step kills 1% of the members, and at
     * least one member.
     */
    public static KilledMembers in(int members, int kills, long seed) {
        KilledMembers all = new KilledMembers(new ArrayList<>(), new ArrayList<>(), 0, exchanged(members));
        Random random = new Random(seed);
        double bytes = 0;
        int runs = 0;
        for (; all.known.size() < kills; runs++) {
            VirtualNetwork network = new VirtualNetwork(random.nextLong(), TIMING);
            List<Node> fleet = network.established(members);
            network.pass(Duration.ofSeconds(2));
            long before = network.bytes();
            network.pass(Duration.ofSeconds(QUIET_SECONDS));
            bytes += (double) (network.bytes() - before) / QUIET_SECONDS / members;
            all.kill(network, fleet, Math.max(1, members / 100), random);
        }
        return new KilledMembers(all.suspected, all.known, bytes / runs, all.exchanged);
    }

    private void kill(VirtualNetwork network, List<Node> fleet, int count, Random random) {
        List<Node> living = new ArrayList<>(fleet);
        Collections.shuffle(living, random);
        Map<String, Long> deaths = new HashMap<>();
        for (int i = 0; i < count; i++) {
            Node killed = living.remove(living.size() - 1);
            killed.kill();
            deaths.put(killed.name, network.now());
            network.pass(Duration.ofMillis(random.nextInt(100)));
        }
        network.until(AWAIT_TIMEOUT, () -> living.stream().allMatch(node -> node.notices(Status.DEAD) >= count));
        Map<String, Long> first = new HashMap<>();
        Map<String, Long> last = new HashMap<>();
        living.stream().flatMap(node -> node.changes.stream()).forEach(change -> {
            first.merge(change.member(), change.time(), Math::min);
            last.merge(change.member(), change.time(), Math::max);
        });
        deaths.forEach((name, death) -> {
            long suspicion = Objects.requireNonNull(first.get(name));
            suspected.add(periods(suspicion - death));
            known.add(periods(Objects.requireNonNull(last.get(name)) - suspicion));
        });
    }

    private static double periods(long nanos) {
        return (double) nanos / TIMING.probe().toNanos();
    }

    /**
     * Returns the state exchange traffic. Each member starts one exchange per interval, and both sides send their full
     * state.
     */
    private static double exchanged(int members) {
        List<Node> fleet = new VirtualNetwork(0, TIMING).established(members);
        Gossip one = fleet.get(0).gossip;
        fleet.forEach(other -> one.receive(other.address, new User(SerfLayer.intent(SerfLayer.JOIN, other.name, 1)).encode()));
        PushPull state = (PushPull) Objects.requireNonNull(one.answer(new PushPull(false, List.of(), new byte[0])));
        int length = new Streams(new Keyring(List.of())).write(state).length;
        return 2.0 * length / TIMING.exchange(members).toSeconds();
    }
}
