package io.rollcall.benchmarks.pick;

import io.rollcall.loadbalancer.LoadBalancer;
import io.rollcall.loadbalancer.policy.Locality;
import io.rollcall.loadbalancer.policy.ServicePolicy;
import io.rollcall.loadbalancer.route.RequestMatch;
import io.rollcall.loadbalancer.route.Route;
import io.rollcall.loadbalancer.route.Subset;
import io.rollcall.loadbalancer.strategy.Strategies;
import io.rollcall.model.RequestContext;
import io.rollcall.model.ServiceInstance;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;

/**
 * Benchmarks picks that depend on the request's hash key or route. The baseline for hash keys is a plain table lookup.
 */
@State(Scope.Benchmark)
public class RequestPicks {
    private static final int TABLE_SIZE = 65_537;
    private static final double LOAD_BOUND = 1.25;

    /** The name of the strategy, or {@code maglev-bounded}. */
    @Param("round-robin")
    public String strategy = "";

    /** The kind of route to configure, if any. A route matches by header, by zone or by lane. */
    @Param("none")
    public String route = "";

    /** The number of instances. */
    @Param("100")
    public int n;

    /** The number of lanes. Each lane has one instance. */
    @Param("0")
    public int lanes;

    private final RequestContext[] requests = Fleet.keyedRequests();
    private LoadBalancer balancer = LoadBalancer.of(Fleet.SERVICE);
    private RequestContext request = RequestContext.empty();
    private ServiceInstance[] instances = new ServiceInstance[0];
    private int[] table = new int[0];

    /** Creates the load balancer and fills the lookup table for the baseline. */
    @Setup
    public void setUp() {
        ServicePolicy.Builder policy = ServicePolicy.builder();
        if (strategy.equals("maglev-bounded")) {
            policy.strategy(Strategies.maglev(maglev -> maglev.boundedLoad(LOAD_BOUND)));
        } else {
            policy.strategy(strategy);
        }
        switch (route) {
            case "canary" ->
                policy.route(Route.when(RequestMatch.attribute("x-canary").is("true"))
                        .to(Subset.version("2.x")));
            case "zone" -> policy.locality(Locality.ofZone("zone-1"));
            case "lane" -> policy.laneHeader("x-lane");
            default -> {}
        }
        balancer = LoadBalancer.builder(Fleet.SERVICE).policy(policy.build()).build();
        List<ServiceInstance> fleet = new ArrayList<>(Fleet.withEqualWeights(n + lanes));
        for (int i = n; i < n + lanes; i++) {
            fleet.set(i, fleet.get(i).toBuilder().metadata("lane", "pr-" + i).build());
        }
        balancer.update(fleet);
        request = RequestContext.of("x-canary", "true").and("x-lane", "pr-" + n);
        instances = fleet.toArray(ServiceInstance[]::new);
        table = new SplittableRandom(1).ints(TABLE_SIZE, 0, n).toArray();
    }

    /** A thread's position in the array of requests. */
    @State(Scope.Thread)
    public static class Cursor {
        private int index;

        RequestContext next(RequestContext[] requests) {
            return requests[index++ & requests.length - 1];
        }
    }

    /** Chooses an instance by route. */
    @Benchmark
    public ServiceInstance routed() {
        return balancer.choose(request);
    }

    /** Chooses an instance by hash key. */
    @Benchmark
    public ServiceInstance keyed(Cursor cursor) {
        return balancer.choose(cursor.next(requests));
    }

    /**
     * Hashes the request's key with two multiplications, and looks up the result in a table. The table is as large as
     * Maglev's table.
     */
    @Benchmark
    @SuppressWarnings("NullAway") // Every request has a key.
    public ServiceInstance hashTable(Cursor cursor) {
        long hash = cursor.next(requests).key().hashCode() + 0x9e3779b97f4a7c15L;
        hash = (hash ^ hash >>> 30) * 0xbf58476d1ce4e5b9L;
        hash = (hash ^ hash >>> 27) * 0x94d049bb133111ebL;
        return instances[table[(int) ((hash >>> 32) * TABLE_SIZE >>> 32)]];
    }
}
