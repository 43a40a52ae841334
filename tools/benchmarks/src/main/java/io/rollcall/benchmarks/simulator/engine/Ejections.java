package io.rollcall.benchmarks.simulator.engine;

import io.rollcall.loadbalancer.event.InstanceEjectedEvent;
import io.rollcall.loadbalancer.event.LoadBalancerListener;
import java.util.ArrayList;
import java.util.List;

/** Records the servers that clients eject. Only the simulation thread may use this class. */
public final class Ejections implements LoadBalancerListener {
    private final List<String> ids = new ArrayList<>();

    @Override
    public void onInstanceEjected(InstanceEjectedEvent event) {
        ids.add(event.instance().id());
    }

    /** Returns the number of ejections of servers that are not in {@code failingServers}. */
    public long countExcluding(List<Server> failingServers) {
        List<String> failingIds =
                failingServers.stream().map(server -> server.instance().id()).toList();
        return ids.stream().filter(id -> !failingIds.contains(id)).count();
    }
}
