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
 * @param detectionTimes for each killed member, the seconds until another member knew that it was dead
 */
public record SlowMembers(int falseAlarms, List<Double> detectionTimes) {
    private static final int MEMBERS = 100;
    private static final int KILLS_PER_FLEET = 5;
    private static final Duration KILL_INTERVAL = Duration.ofSeconds(30);

    /**
     * Runs the simulation.
     *
     * @param slowCount the number of slow members
     */
    public static SlowMembers simulate(int fleets, int slowCount, boolean lifeguard, long seed) {
        Random random = new Random(seed);
        int falseAlarms = 0;
        List<Double> detectionTimes = new ArrayList<>();
        for (int i = 0; i < fleets; i++) {
            VirtualNetwork network = new VirtualNetwork(
                    random.nextLong(), lifeguard ? GossipTiming.LAN : withoutLifeguard(GossipTiming.LAN));
            List<Node> fleet = network.createCluster(MEMBERS);
            network.advance(Duration.ofSeconds(2));
            fleet.subList(0, slowCount).forEach(node -> slowDown(node, random));
            List<Node> healthyNodes = fleet.subList(slowCount, MEMBERS);
            Map<String, Long> deaths = new HashMap<>();
            for (Node victim : healthyNodes.subList(0, KILLS_PER_FLEET)) {
                network.advance(KILL_INTERVAL);
                victim.kill();
                deaths.put(victim.name, network.now());
            }
            network.advance(KILL_INTERVAL);
            falseAlarms += falseAlarms(healthyNodes, deaths, detectionTimes);
        }
        return new SlowMembers(falseAlarms, detectionTimes);
    }

    /** Returns the timing of plain SWIM, as a baseline. */
    private static GossipTiming withoutLifeguard(GossipTiming timing) {
        return new GossipTiming(
                timing.probeInterval(),
                timing.probeTimeout(),
                timing.suspicionMultiplier(),
                timing.gossipInterval(),
                timing.fanout(),
                timing.exchangeInterval(),
                timing.indirectProbes(),
                timing.retransmissions(),
                timing.gossipToDead(),
                false);
    }

    private static void slowDown(Node node, Random random) {
        Duration delay = Duration.ofMillis(1_000 + random.nextInt(31_000));
        node.slowDown(delay);
        node.schedule(delay.plusSeconds(1), () -> slowDown(node, random));
    }

    private static int falseAlarms(List<Node> healthyNodes, Map<String, Long> deaths, List<Double> detectionTimes) {
        Set<String> names = new HashSet<>();
        healthyNodes.forEach(node -> names.add(node.name));
        Set<String> alarms = new HashSet<>();
        Map<String, Long> detectionNanos = new HashMap<>();
        for (Node observer : healthyNodes) {
            for (Change change : observer.changes) {
                if (change.status() != Status.DEAD || !names.contains(change.member())) {
                    continue;
                }
                long death = deaths.getOrDefault(change.member(), Long.MAX_VALUE);
                if (change.time() < death) {
                    alarms.add(change.member() + " " + change.incarnation());
                } else {
                    detectionNanos.merge(change.member(), change.time() - death, Math::min);
                }
            }
        }
        detectionNanos.values().forEach(nanos -> detectionTimes.add(nanos / 1e9));
        return alarms.size();
    }
}
