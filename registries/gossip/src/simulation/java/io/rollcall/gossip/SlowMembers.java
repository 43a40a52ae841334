package io.rollcall.gossip;

import io.rollcall.gossip.VirtualNetwork.Change;
import io.rollcall.gossip.VirtualNetwork.Node;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;

/**
 * The results of simulating slow members in a cluster of 100 with the {@code lan} profile. The messages of a slow
 * member are repeatedly delayed by 1 to 32 seconds while its timers keep running. This models a process that is starved
 * of CPU time.
 *
 * @param falseAlarms the number of times that a healthy member declared another healthy member dead
 * @param noticed for each killed member, the seconds until another member knew that it was dead
 */
public record SlowMembers(int falseAlarms, List<Double> noticed) {
    private static final int MEMBERS = 100;
    private static final int KILLS_IN_A_FLEET = 5;
    private static final Duration BETWEEN_KILLS = Duration.ofSeconds(30);

    /**
     * Runs the simulation.
     *
     * @param slow the number of slow members
     */
    public static SlowMembers in(int fleets, int slow, boolean lifeguard, long seed) {
        Random random = new Random(seed);
        int falseAlarms = 0;
        List<Double> noticed = new ArrayList<>();
        for (int i = 0; i < fleets; i++) {
            VirtualNetwork network = new VirtualNetwork(
                    random.nextLong(), lifeguard ? GossipTiming.LAN : withoutLifeguard(GossipTiming.LAN));
            List<Node> fleet = network.established(MEMBERS);
            network.pass(Duration.ofSeconds(2));
            fleet.subList(0, slow).forEach(node -> slowDown(node, random));
            List<Node> well = fleet.subList(slow, MEMBERS);
            Map<String, Long> deaths = new HashMap<>();
            for (Node killed : well.subList(0, KILLS_IN_A_FLEET)) {
                network.pass(BETWEEN_KILLS);
                killed.kill();
                deaths.put(killed.name, network.now());
            }
            network.pass(BETWEEN_KILLS);
            falseAlarms += falseAlarms(well, deaths, noticed);
        }
        return new SlowMembers(falseAlarms, noticed);
    }

    /** Returns the timing of plain SWIM, as a baseline. */
    private static GossipTiming withoutLifeguard(GossipTiming timing) {
        return new GossipTiming(
                timing.probe(),
                timing.probeTimeout(),
                timing.suspicion(),
                timing.gossip(),
                timing.gossipTo(),
                timing.exchange(),
                timing.indirectProbes(),
                timing.retransmissions(),
                timing.gossipToDead(),
                false);
    }

    private static void slowDown(Node node, Random random) {
        Duration waiting = Duration.ofMillis(1_000 + random.nextInt(31_000));
        node.slowDown(waiting);
        node.schedule(waiting.plusSeconds(1), () -> slowDown(node, random));
    }

    private static int falseAlarms(List<Node> well, Map<String, Long> deaths, List<Double> noticed) {
        Set<String> names = new HashSet<>();
        well.forEach(node -> names.add(node.name));
        Set<String> alarms = new HashSet<>();
        Map<String, Long> first = new HashMap<>();
        for (Node observer : well) {
            for (Change change : observer.changes) {
                if (change.status() != Status.DEAD || !names.contains(change.member())) {
                    continue;
                }
                long death = deaths.getOrDefault(change.member(), Long.MAX_VALUE);
                if (change.time() < death) {
                    alarms.add(change.member() + " " + change.incarnation());
                } else {
                    first.merge(change.member(), change.time() - death, Math::min);
                }
            }
        }
        first.values().forEach(nanos -> noticed.add(nanos / 1e9));
        return alarms.size();
    }
}
