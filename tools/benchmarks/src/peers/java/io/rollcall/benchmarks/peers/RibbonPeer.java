package io.rollcall.benchmarks.peers;

import com.netflix.loadbalancer.BaseLoadBalancer;
import com.netflix.loadbalancer.IRule;
import com.netflix.loadbalancer.Server;
import io.rollcall.benchmarks.pick.Fleet;
import java.util.ArrayList;
import java.util.List;

/** The adapter for Ribbon, which has been in maintenance mode since 2018 but is still in use. */
final class RibbonPeer {
    private RibbonPeer() {}

    /** Creates a load balancer whose servers have different response times, which a rule may use as weights. */
    static Peer of(IRule rule, int n) {
        BaseLoadBalancer balancer = new BaseLoadBalancer();
        List<Server> servers = new ArrayList<>();
        for (int i = 0; i < n; i++) {
            Server server = new Server(Fleet.host(i), 8080);
            server.setAlive(true);
            server.setReadyToServe(true);
            server.setZone("zone-" + i % 3);
            servers.add(server);
        }
        balancer.setServersList(servers);
        for (int i = 0; i < n; i++) {
            balancer.getLoadBalancerStats().getSingleServerStat(servers.get(i)).noteResponseTime(1.0 + i % 10);
        }
        // Set the rule last, because a rule may read the statistics immediately.
        balancer.setRule(rule);
        return () -> rule.choose(null);
    }
}
