package io.rollcall.benchmarks.simulator.matrix;

import static io.rollcall.benchmarks.simulator.matrix.Fault.NONE;
import static io.rollcall.benchmarks.simulator.matrix.Fault.delay;
import static io.rollcall.benchmarks.simulator.matrix.Fault.hang;
import static io.rollcall.benchmarks.simulator.matrix.Fault.slower;
import static io.rollcall.benchmarks.simulator.matrix.Fault.status;

import io.rollcall.loadbalancer.policy.Locality;
import io.rollcall.loadbalancer.policy.ServicePolicy;
import io.rollcall.loadbalancer.route.Route;
import io.rollcall.loadbalancer.route.Subset;
import java.util.List;
import java.util.stream.Stream;

/** The rows of the fault matrix. Each name ends with the number of servers and the calls per second of each caller. */
final class Situations {
    /** The name of the situation that is plotted. */
    static final String CHARTED_NAME = "2 return 500 (3, 10/s)";

    private static final int ALL_SERVERS = Integer.MAX_VALUE;

    private Situations() {}

    static List<Situation> all() {
        return Stream.of(failing(), slow(), overloaded(), harmless(), guarantees())
                .flatMap(List::stream)
                .toList();
    }

    private static List<Situation> failing() {
        return List.of(
                of("2 return 500", 3, 200, status(2, 500)).expectFailures(0.5),
                of("2 return 500", 3, 10, status(2, 500)).expectFailures(2),
                of("2 return 500", 3, 1, status(2, 500)).expectFailures(7),
                of("2 return 503 to GET", 3, 200, status(2, 503))
                        .withGetRequests()
                        .expectFailures(0.1),
                of("2 return 500", 5, 200, status(2, 500)).expectFailures(0.5),
                of("1 returns 500", 3, 1, status(1, 500)).expectFailures(3),
                of("3 return 500", 10, 1, status(3, 500)).expectFailures(8),
                of("17 return 500", 50, 10, status(17, 500)).expectFailures(7),
                of("a bad deploy reaches 2", 5, 10, status(2, 500).when(r -> r.seconds() >= 60 * r.server()))
                        .with(row -> row.restarts = 2)
                        .expectFailures(1.5),
                of("1 fails 30%", 2, 200, status(1, 500, 0.3)).expectFailures(0.6),
                of("1 fails 30%", 3, 10, status(1, 500, 0.3)).expectFailures(2),
                of("2 fail 30%", 3, 200, status(2, 500, 0.3)).expectFailures(2),
                of("1 fails 3%", 3, 50, status(1, 500, 0.03)).expectFailures(0.33),
                of("1 hangs", 3, 1, hang(1)).expectFailures(2),
                of("2 hang", 3, 200, hang(2)).expectFailures(2.5),
                of("2 hang, one call at a time", 5, 10, hang(2))
                        .with(row -> row.oneAtATime = true)
                        .expectFailures(2),
                of(
                                "500 moves every 2 s",
                                3,
                                200,
                                status(ALL_SERVERS, 500).when(r -> r.server() == (int) (r.seconds() / 2) % 3))
                        .expectFailures(5),
                of("2 return 500, the third is slow", 3, 10, status(2, 500).and(slower(3, 10)))
                        .expectFailures(5),
                of("2 return 500, paths differ 1000x", 5, 10, status(2, 500))
                        .paths(0.2, 1_000)
                        .with(row -> row.workSeconds = 0.002)
                        .expectFailures(5),
                of(
                                "2 return 500, slow database",
                                5,
                                10,
                                status(2, 500).and(delay(ALL_SERVERS, 2).when(r -> r.seconds() > 100)))
                        .expectFailures(8),
                of("1 returns 500, 600 open streams", 3, 10, status(1, 500))
                        .with(row -> row.streams = 600)
                        .expectFailures(2),
                of("1 returns 404", 3, 10, status(1, 404)).expectFailures(10),
                of("1 returns 404", 2, 10, status(1, 404)).expectFailures(10),
                of("2 return 404", 3, 10, status(2, 404)).expectFailures(10),
                recovered(10).expectShare(28, 38),
                recovered(1).expectShare(20, 42));
    }

    private static List<Situation> slow() {
        return List.of(
                of("1 is 10x slower", 3, 1, slower(1, 10)).expectMean(35),
                of("1 is 10x slower", 3, 10, slower(1, 10)).expectMean(30),
                of("2 are 10x slower", 5, 200, slower(2, 10)).expectMean(30).expectP99(150),
                of("1 is 10x slower, 60% load", 5, 13.2, slower(1, 10))
                        .queues(20, 2)
                        .expectP99(300),
                of("3 are 3x slower and needed", 5, 220, slower(3, 3))
                        .queues(1, 2)
                        .expectMean(95)
                        .expectP99(450),
                of("1 is 4x faster", 5, 3, slower(1, 0.25)).queues(60, 1).expectP99(330));
    }

    private static List<Situation> overloaded() {
        return List.of(
                of("3 return 500, the rest at 75%", 5, 6.6, status(3, 500))
                        .queues(20, 2)
                        .expectFailures(5),
                of("2 return 500, the rest at 117%", 5, 15.4, status(2, 500))
                        .queues(20, 2)
                        .expectFailures(18)
                        .expectP99(1_500),
                of("3 return 500, the rest at 175%", 5, 15.4, status(3, 500))
                        .queues(20, 2)
                        .expectFailures(52)
                        .expectP99(2_000),
                of("2 return 404, the rest at 117%", 5, 15.4, status(2, 404))
                        .queues(20, 2)
                        .expectFailures(47)
                        .expectP99(2_000),
                newPath(404).expectP99(200),
                newPath(500).expectP99(1_300));
    }

    /** Returns the situations in which all servers are equally healthy, so the load balancer must not react. */
    private static List<Situation> harmless() {
        return List.of(
                of("no fault, 85% load", 5, 374, NONE).queues(1, 2).expectP99(115),
                of("bursts of bad requests, 85% load", 5, 374, onOtherPath(500))
                        .queues(1, 2)
                        .with(row -> row.bursts = true)
                        .expectFailures(0.6)
                        .expectP99(130),
                of("a path fails everywhere, 85% load", 5, 20.7, onOtherPath(503))
                        .queues(20, 2)
                        .withGetRequests()
                        .paths(0.1, 1)
                        .expectFailures(11.5)
                        .expectP99(170),
                of("after an outage, 85% load", 5, 374, status(ALL_SERVERS, 500).when(r -> r.seconds() < 30))
                        .queues(1, 2)
                        .between(30, 60)
                        .expectP99(110),
                of("short queues, 90% load", 5, 396, NONE)
                        .queues(1, 2)
                        .with(row -> row.maxQueue = 5)
                        .expectFailures(0.8),
                of("paths differ 1000x, 70% load", 5, 308, NONE)
                        .queues(1, 4)
                        .paths(0.02, 1_000)
                        .with(row -> row.workSeconds = 0.002)
                        .expectMean(250));
    }

    /** Returns the situations that check the guarantees of weights, routes, zones and strategies. */
    private static List<Situation> guarantees() {
        Fault shardFault = status(ALL_SERVERS, 404).when(r -> r.server() != r.owner() || r.otherPath());
        return List.of(
                of("weights 10:100", 2, 10, NONE)
                        .with(row -> row.firstWeight = 10)
                        .expectShare(7, 12),
                of("weights 10:100", 2, 1, NONE)
                        .with(row -> row.firstWeight = 10)
                        .expectShare(7, 13),
                of("the preferred zone returns 500", 6, 10, status(2, 500))
                        .policy(Situations::preferFirstZone)
                        .expectFailures(2),
                of("the preferred zone returns 500", 6, 1, status(2, 500))
                        .policy(Situations::preferFirstZone)
                        .expectFailures(7),
                of("a 10% canary is 5x slower", 5, 10, slower(1, 5))
                        .policy(Situations::addCanaryRoute)
                        .expectShare(9, 11),
                of("a 10% canary returns 500", 5, 10, status(1, 500))
                        .policy(Situations::addCanaryRoute)
                        .expectFailures(1.2),
                of("zones, 2% fail everywhere", 6, 10, status(ALL_SERVERS, 500, 0.02))
                        .policy((policy, caller) -> policy.locality(Locality.auto("z" + caller % 3)))
                        .with(row -> row.zones = true)
                        .paths(0.1, 50)
                        .expectShare(0, 2),
                of("round robin: 2 return 500", 3, 50, status(2, 500))
                        .strategy("round-robin")
                        .expectFailures(1),
                of("round robin: 1 is 10x slower", 5, 50, slower(1, 10))
                        .strategy("round-robin")
                        .expectShare(19, 21),
                of("ring hash: 1 is 10x slower", 5, 50, slower(1, 10))
                        .strategy("ring-hash")
                        .expectShare(0, 1),
                of("ring hash: a hot key returns 500", 10, 100, onOtherPath(500))
                        .strategy("ring-hash")
                        .unmeasuredPath(0.1)
                        .expectShare(0, 1),
                of("shards: a hot key returns 404", 5, 100, shardFault)
                        .strategy("ring-hash")
                        .withGetRequests()
                        .unmeasuredPath(0.2)
                        .expectFailures(0.5));
    }

    private static Situation recovered(double rate) {
        return of("60 to 120 s after 1 recovered", 3, rate, status(1, 500).when(r -> r.seconds() < 120))
                .between(180, 240);
    }

    /** Returns a situation in which a rolling deployment has added a new path to only one of five servers. */
    private static Situation newPath(int status) {
        return of(
                        "4 return " + status + " on a new path",
                        5,
                        20,
                        onOtherPath(status).when(r -> r.server() > 0))
                .queues(20, 2)
                .unmeasuredPath(0.3)
                .expectFailures(0.1);
    }

    private static Fault onOtherPath(int status) {
        return status(ALL_SERVERS, status).when(Fault.Request::otherPath);
    }

    private static void preferFirstZone(ServicePolicy.Builder policy, int caller) {
        policy.prefer(Subset.zone("z0"));
    }

    private static void addCanaryRoute(ServicePolicy.Builder policy, int caller) {
        policy.route(Route.split().add(90, Subset.version("1.x")).add(10, Subset.version("2.x")));
    }

    private static Situation of(String name, int servers, double rate, Fault fault) {
        return new Situation(name, servers, rate, fault);
    }
}
