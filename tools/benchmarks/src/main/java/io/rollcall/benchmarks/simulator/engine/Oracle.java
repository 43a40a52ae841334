package io.rollcall.benchmarks.simulator.engine;

import io.rollcall.loadbalancer.strategy.Candidate;
import io.rollcall.loadbalancer.strategy.Candidates;
import io.rollcall.loadbalancer.strategy.Picker;
import io.rollcall.loadbalancer.strategy.Strategy;
import java.util.SplittableRandom;

/**
 * An idealized strategy that picks the server with the shortest queue. No real client can see every queue, so this
 * strategy shows the best result that load-based balancing could achieve.
 */
record Oracle(Cluster cluster, SplittableRandom random) implements Strategy {

    @Override
    public String name() {
        return Cluster.ORACLE;
    }

    @Override
    public Picker compile(Candidates candidates) {
        return request -> shortest(candidates);
    }

    private Candidate shortest(Candidates candidates) {
        Candidate best = candidates.list().get(random.nextInt(candidates.size()));
        int ties = 1;
        for (Candidate candidate : candidates.list()) {
            int load = cluster.serverOf(candidate.instance()).load();
            int least = cluster.serverOf(best.instance()).load();
            if (load < least) {
                best = candidate;
                ties = 1;
            } else if (load == least && random.nextInt(++ties) == 0) {
                best = candidate;
            }
        }
        return best;
    }
}
