package io.rollcall.benchmarks.simulator.engine;

import io.rollcall.loadbalancer.strategy.Candidate;
import io.rollcall.loadbalancer.strategy.Candidates;
import io.rollcall.loadbalancer.strategy.Picker;
import io.rollcall.loadbalancer.strategy.Strategy;
import io.rollcall.model.RequestContext;
import io.rollcall.model.ServiceInstance;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.ToDoubleBiFunction;

/**
 * An idealized strategy that picks the server with the lowest {@code cost}, such as the shortest queue. No real client
 * can see every server's state, so this strategy shows the best result that balancing could achieve.
 */
public record Oracle(ToDoubleBiFunction<ServiceInstance, RequestContext> cost, SplittableRandom random)
        implements Strategy {

    @Override
    public String name() {
        return Cluster.ORACLE;
    }

    @Override
    public Picker compile(Candidates candidates) {
        return request -> pickCheapest(candidates.list(), request);
    }

    private Candidate pickCheapest(List<Candidate> candidates, RequestContext request) {
        Candidate best = candidates.get(0);
        double lowestCost = Double.POSITIVE_INFINITY;
        int ties = 0;
        for (Candidate candidate : candidates) {
            double candidateCost = cost.applyAsDouble(candidate.instance(), request);
            if (candidateCost < lowestCost) {
                best = candidate;
                lowestCost = candidateCost;
                ties = 1;
            } else if (candidateCost == lowestCost && random.nextInt(++ties) == 0) {
                best = candidate;
            }
        }
        return best;
    }
}
