package io.rollcall.consul;

import io.rollcall.testing.HealthyFleetContract;
import io.rollcall.testing.process.ConsulAgent;
import java.util.List;
import org.junit.jupiter.api.AfterAll;

/** Runs a healthy fleet on three Consul servers. */
class ConsulFleetTest extends HealthyFleetContract {
    private List<ConsulAgent> servers = List.of();

    @Override
    protected List<Integer> startCluster() {
        servers = ConsulAgent.startCluster();
        return servers.stream().map(server -> server.uri().getPort()).toList();
    }

    @AfterAll
    void stopCluster() {
        servers.forEach(ConsulAgent::close);
    }

    @Override
    protected List<String> urlsOf(List<Integer> ports) {
        return ports.stream().map(port -> "consul://127.0.0.1:" + port).toList();
    }

    @Override
    protected void writeInstances(String service, List<String> hosts) {
        String entry = """
                {"Node": "%1$s", "Address": "%1$s", "Service": {"ID": "%2$s-%1$s", "Service": "%2$s", "Port": 80}}""";
        hosts.forEach(host -> servers.get(0).put("/v1/catalog/register", entry.formatted(host, service)));
    }

    @Override
    protected int countEntries(String service) {
        return servers.get(0).get("/v1/catalog/service/" + service).size();
    }
}
