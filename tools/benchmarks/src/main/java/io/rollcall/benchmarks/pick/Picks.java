package io.rollcall.benchmarks.pick;

import io.rollcall.loadbalancer.LoadBalancer;
import io.rollcall.loadbalancer.Selection;
import io.rollcall.loadbalancer.policy.ServicePolicy;
import io.rollcall.model.Outcome;
import io.rollcall.model.RequestContext;
import io.rollcall.model.ServiceInstance;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;

/** Benchmarks each strategy through the public API, with and without reporting the outcome of the call. */
@State(Scope.Benchmark)
public class Picks {
    private static final int WARM_UP_CALLS_PER_INSTANCE = 30;
    private static final int LOAD_LEVELS = 10;

    /** The name of the strategy. */
    @Param("round-robin")
    public String strategy = "";

    /** Whether instances report their load. */
    @Param("false")
    public boolean load;

    /**
     * Whether 10% of the instances reject every third call. The load balancer sends less traffic to those instances.
     */
    @Param("false")
    public boolean refusals;

    /** The number of instances. */
    @Param("100")
    public int n;

    private LoadBalancer balancer = LoadBalancer.of(Fleet.SERVICE);

    /**
     * Creates the load balancer and makes some calls to initialize its statistics. For a weighted strategy, the
     * instances get unequal weights.
     */
    @Setup
    public void setUp() {
        balancer = LoadBalancer.builder(Fleet.SERVICE)
                .policy(ServicePolicy.builder().strategy(strategy).build())
                .build();
        balancer.update(strategy.contains("weighted") ? Fleet.weighted(n) : Fleet.withEqualWeights(n));
        for (int i = 0; i < WARM_UP_CALLS_PER_INSTANCE * n; i++) {
            Selection selection = balancer.select(RequestContext.empty());
            boolean rejects = refusals && selection.instance().id().endsWith("0");
            if (load) {
                selection.reportLoad(i % LOAD_LEVELS);
            }
            selection.complete(rejects && i % 3 == 0 ? Outcome.OVERLOADED : Outcome.SUCCESS);
        }
        // Run the periodic update only once. Further updates would make the recorded rejections expire.
        balancer.tick();
        if (refusals != balancer.explain(RequestContext.empty()).toString().contains("of its share")) {
            throw new IllegalStateException("shares: " + balancer.explain(RequestContext.empty()));
        }
    }

    /** Chooses an instance without reporting an outcome. */
    @Benchmark
    public ServiceInstance choose() {
        return balancer.choose();
    }

    /** Selects an instance, counts the call as in flight, and reports its outcome. */
    @Benchmark
    public ServiceInstance select() {
        Selection selection = balancer.select(RequestContext.empty());
        selection.succeeded();
        return selection.instance();
    }
}
