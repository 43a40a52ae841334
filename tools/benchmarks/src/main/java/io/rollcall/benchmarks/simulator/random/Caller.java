package io.rollcall.benchmarks.simulator.random;

import io.rollcall.benchmarks.simulator.engine.Simulation;
import io.rollcall.loadbalancer.LoadBalancer;
import io.rollcall.loadbalancer.Selection;
import io.rollcall.model.Outcome;
import io.rollcall.model.RequestContext;
import io.rollcall.model.ServiceInstance;
import io.rollcall.random.Randomness;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** A calling process, which picks servers as its {@link Contender} does. */
final class Caller {
    private static final RequestContext REQUEST = RequestContext.of(RequestContext.PATH, "/orders/7");

    final int number;
    /** Every contender uses this balancer's retry budget. Only the default contender uses it to pick servers. */
    final LoadBalancer balancer;

    final List<Attempt> streams = new ArrayList<>();
    private final Contender contender;
    private final List<FleetServer> all;
    private final SplittableRandom random;
    /** The servers that this caller has discovered. Each caller has its own order. */
    private final List<FleetServer> known = new ArrayList<>();

    private final int[] inFlight;
    private int turn;

    /**
     * Creates a caller.
     *
     * @param all the servers that were started so far, by number. The list grows to at most twice its initial size.
     */
    Caller(int number, Contender contender, List<FleetServer> all, Simulation simulation, SplittableRandom random) {
        this.number = number;
        this.contender = contender;
        this.all = all;
        this.random = random;
        this.inFlight = new int[2 * all.size()];
        this.balancer = LoadBalancer.builder(FleetServer.SERVICE)
                .clock(simulation)
                .randomness(Randomness.seeded(random.nextLong()))
                .probe(instance ->
                        CompletableFuture.completedFuture(server(instance).acceptsConnections()))
                .build();
    }

    void discover(List<FleetServer> registered) {
        known.retainAll(registered);
        for (FleetServer server : registered) {
            if (!known.contains(server)) {
                known.add(random.nextInt(known.size() + 1), server);
            }
        }
        if (contender == Contender.DEFAULT) {
            balancer.update(registered.stream().map(server -> server.instance).toList());
        }
    }

    /** Picks a server for the first attempt of a call. */
    Attempt first(Call call) {
        return switch (contender) {
            case DEFAULT -> begin(call, balancer.select(REQUEST));
            case PLAIN_ROUND_ROBIN -> begin(call, known.get(turn++ % known.size()), null);
            default -> begin(call, pick(known), null);
        };
    }

    /** Picks a server that the call has not tried. Returns null if there is none. */
    @Nullable
    Attempt next(Call call) {
        Selection last = call.attempts.get(call.attempts.size() - 1).selection;
        if (last != null) {
            return last.next().map(selection -> begin(call, selection)).orElse(null);
        }
        List<FleetServer> untried = new ArrayList<>(known);
        call.attempts.forEach(attempt -> untried.remove(attempt.server));
        return untried.isEmpty() ? null : begin(call, pick(untried), null);
    }

    private FleetServer pick(List<FleetServer> servers) {
        int size = servers.size();
        int index = random.nextInt(size);
        FleetServer first = servers.get(index);
        if (contender == Contender.ORACLE) {
            FleetServer best = servers.stream()
                    .min(Comparator.comparingDouble(FleetServer::expectedCost))
                    .orElseThrow();
            return best.expectedCost() < first.expectedCost() ? best : first;
        }
        if (contender == Contender.PLAIN_LEAST_REQUEST && size > 1) {
            FleetServer second = servers.get((index + 1 + random.nextInt(size - 1)) % size);
            return inFlight[second.number] < inFlight[first.number] ? second : first;
        }
        return first;
    }

    private Attempt begin(Call call, Selection selection) {
        return begin(call, server(selection.instance()), selection);
    }

    private Attempt begin(Call call, FleetServer server, @Nullable Selection selection) {
        inFlight[server.number]++;
        return new Attempt(call, server, selection);
    }

    void end(Attempt attempt, Outcome outcome) {
        attempt.ended = true;
        inFlight[attempt.server.number]--;
        if (attempt.selection != null) {
            attempt.selection.complete(outcome);
        }
    }

    private FleetServer server(ServiceInstance instance) {
        return all.get(instance.port() - FleetServer.FIRST_PORT);
    }
}
