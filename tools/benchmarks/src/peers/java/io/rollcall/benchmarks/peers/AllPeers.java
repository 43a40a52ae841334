package io.rollcall.benchmarks.peers;

import com.linecorp.armeria.client.endpoint.EndpointSelectionStrategy;
import com.netflix.loadbalancer.BestAvailableRule;
import com.netflix.loadbalancer.WeightedResponseTimeRule;
import com.netflix.loadbalancer.ZoneAvoidanceRule;
import io.rollcall.benchmarks.overload.Picker;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import org.apache.dubbo.rpc.cluster.loadbalance.RandomLoadBalance;
import org.apache.dubbo.rpc.cluster.loadbalance.RoundRobinLoadBalance;

/** Supplies the load balancers of other libraries for the pick benchmarks and the overload experiments. */
public final class AllPeers implements Peer.Provider, Picker.Provider {
    private static final String ROUND_ROBIN = "choose/round-robin";
    private static final String SMOOTH = "choose/smooth-weighted-round-robin";

    @Override
    public List<Peer.Kind> kinds() {
        return List.of(
                quick(
                        "armeria/round-robin",
                        ROUND_ROBIN,
                        n -> ArmeriaPeer.of(EndpointSelectionStrategy.roundRobin(), n)),
                slow("armeria/sticky", "choose/maglev", ArmeriaPeer::sticky),
                quick(
                        "armeria/weighted-round-robin",
                        SMOOTH,
                        n -> ArmeriaPeer.of(EndpointSelectionStrategy.weightedRoundRobin(), n)),
                quick("dubbo/random", "choose/weighted-random", n -> DubboPeer.of(new RandomLoadBalance(), n)),
                slow("dubbo/round-robin", SMOOTH, n -> DubboPeer.of(new RoundRobinLoadBalance(), n)),
                quick("grpc/least-request", "choose/least-request", n -> GrpcPeer.of("least_request_experimental", n)),
                slow("grpc/ring-hash", "choose/maglev", GrpcPeer::ringHash),
                quick("grpc/round-robin", ROUND_ROBIN, n -> GrpcPeer.of("round_robin", n)),
                // Without load reports, all weights are equal, but gRPC still runs its stride scheduler.
                slow("grpc/weighted-round-robin", SMOOTH, n -> GrpcPeer.of("weighted_round_robin", n)),
                quick("nacos/weighted-random", "choose/weighted-random", NacosPeer::weightedRandom),
                slow("ribbon/best-available", "choose/least-request", n -> RibbonPeer.of(new BestAvailableRule(), n)),
                slow(
                        "ribbon/weighted-response-time",
                        "choose/peak-ewma",
                        n -> RibbonPeer.of(new WeightedResponseTimeRule(), n)),
                quick("ribbon/zone-avoidance", "choose/route/zone", n -> RibbonPeer.of(new ZoneAvoidanceRule(), n)),
                slow("spring/hint", "choose/route/canary", SpringPeer::hint),
                quick("spring/round-robin-cached", ROUND_ROBIN, n -> SpringPeer.of(n, SpringPeer::cached)),
                slow("spring/weighted", "choose/weighted-random", SpringPeer::weighted),
                quick("stork/least-response-time-call", "select/peak-ewma", StorkPeer::leastResponseTime),
                quick("stork/power-of-two-choices-call", "select/least-request", StorkPeer::powerOfTwoChoices),
                slow("stork/random", "choose/random", StorkPeer::random));
    }

    private static Peer.Kind quick(String name, String rollcallCase, IntFunction<Peer> factory) {
        return new Peer.Kind(name, rollcallCase, true, factory);
    }

    /** Creates an algorithm that a quick run skips. */
    private static Peer.Kind slow(String name, String rollcallCase, IntFunction<Peer> factory) {
        return new Peer.Kind(name, rollcallCase, false, factory);
    }

    @Override
    public Map<String, Picker> pickers() {
        Map<String, Picker> pickers = new LinkedHashMap<>();
        pickers.put("Spring Cloud LoadBalancer", SpringPeer.roundRobin());
        pickers.put("gRPC weighted round robin", GrpcPeer.weightedRoundRobin());
        return pickers;
    }

    @Override
    public Map<String, Picker> pickersIn(String zone, Map<Integer, String> zones) {
        return Map.of("Spring, zone preference", SpringPeer.inZone(zone, zones));
    }
}
