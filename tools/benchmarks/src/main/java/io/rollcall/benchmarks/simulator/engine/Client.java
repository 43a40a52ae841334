package io.rollcall.benchmarks.simulator.engine;

import io.rollcall.loadbalancer.LoadBalancer;
import io.rollcall.loadbalancer.NoInstanceException;
import io.rollcall.loadbalancer.Selection;
import io.rollcall.loadbalancer.policy.ServicePolicy;
import io.rollcall.model.Outcome;
import io.rollcall.model.RequestContext;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** A simulated client with its own load balancer. Only the simulation thread may use this class. */
final class Client {
    private final Cluster cluster;
    private final @Nullable String zone;
    private final LoadBalancer balancer;

    Client(Cluster cluster, ServicePolicy policy) {
        Simulation simulation = cluster.simulation();
        this.cluster = cluster;
        this.zone = policy.locality().zone();
        this.balancer = LoadBalancer.builder(Cluster.SERVICE)
                .policy(policy)
                .clock(simulation)
                .randomness(simulation.randomness())
                .listener(cluster.ejections())
                .probe(instance -> CompletableFuture.completedFuture(
                        cluster.serverOf(instance).isListening()))
                .build();
    }

    LoadBalancer balancer() {
        return balancer;
    }

    /** Selects a server for a call, or returns empty if no server is available. */
    Optional<Selection> begin(RequestContext request) {
        try {
            Selection selection = balancer.select(request);
            if (zone != null && !zone.equals(selection.instance().zone())) {
                cluster.crossing().count(cluster.simulation().nanoTime());
            }
            balancer.retryBudget().called();
            return Optional.of(selection);
        } catch (NoInstanceException e) {
            return Optional.empty();
        }
    }

    void finished(Selection call, Outcome outcome) {
        if (cluster.reportsLoad()) {
            call.reportLoad(cluster.serverOf(call.instance()).load());
        }
        call.complete(outcome);
    }

    /** Selects another server for a retry, or returns empty if no server or retry budget is left. */
    Optional<Selection> retry(Selection call, Outcome outcome) {
        return !call.isFailingEverywhere() && balancer.retryBudget().acquire(outcome == Outcome.OVERLOADED)
                ? call.next()
                : Optional.empty();
    }
}
