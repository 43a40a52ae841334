package io.rollcall.zookeeper;

import io.rollcall.testing.HealthyFleetContract;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;

/** Runs a healthy fleet on three ZooKeeper servers, with the timing of the sample configuration. */
class ZookeeperFleetTest extends HealthyFleetContract {
    private List<ZookeeperServer> servers = List.of();

    @Override
    protected List<Integer> startCluster() {
        servers = ZookeeperServer.cluster(
                "tickTime=2000", "initLimit=10", "syncLimit=5", "minSessionTimeout=-1", "maxSessionTimeout=-1");
        return servers.stream().map(server -> server.uri().getPort()).toList();
    }

    @AfterAll
    void stopCluster() {
        servers.forEach(ZookeeperServer::close);
    }

    @Override
    protected List<String> urlsOf(List<Integer> ports) {
        return List.of(
                ports.stream().map(port -> "127.0.0.1:" + port).collect(Collectors.joining(",", "zookeeper://", "")));
    }

    @Override
    protected void writeInstances(String service, List<String> hosts) {
        servers.get(0).putInstances(service, hosts);
    }

    @Override
    protected int countEntries(String service) {
        return servers.get(0).list("/services/" + service).size();
    }
}
