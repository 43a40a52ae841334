package io.rollcall.etcd;

import io.rollcall.testing.HealthyFleetContract;
import java.util.List;
import org.junit.jupiter.api.AfterAll;

/** Runs a healthy fleet on three members of etcd 3.5. */
class EtcdFleetTest extends HealthyFleetContract {
    private List<EtcdServer> servers = List.of();

    @Override
    protected List<Integer> startCluster() {
        servers = EtcdServer.startNewestCluster();
        return servers.stream().map(server -> server.uri().getPort()).toList();
    }

    @AfterAll
    void stopCluster() {
        servers.forEach(EtcdServer::close);
    }

    @Override
    protected List<String> urlsOf(List<Integer> ports) {
        return ports.stream().map(port -> "etcd://127.0.0.1:" + port).toList();
    }

    @Override
    protected void writeInstances(String service, List<String> hosts) {
        hosts.forEach(host -> servers.get(0).put(prefixOf(service) + host, "{\"Addr\":\"" + host + ":80\"}"));
    }

    @Override
    protected int countEntries(String service) {
        return (int) servers.get(0).count(prefixOf(service));
    }

    private static String prefixOf(String service) {
        return "/rollcall/services/" + service + "/";
    }
}
