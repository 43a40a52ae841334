package io.rollcall.eureka;

import io.rollcall.testing.HealthyFleetContract;
import io.rollcall.testing.process.EurekaProcess;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;

/** Runs a healthy fleet on two Eureka peers, with their response caches and self-preservation. */
class EurekaFleetTest extends HealthyFleetContract {
    private final ScheduledExecutorService heartbeats = Executors.newScheduledThreadPool(2);
    private List<EurekaProcess> servers = List.of();

    @Override
    protected List<Integer> startCluster() {
        servers = EurekaProcess.startPeersWithDefaultSettings();
        return servers.stream().map(server -> server.uri().getPort()).toList();
    }

    @AfterAll
    void stopCluster() {
        heartbeats.shutdownNow();
        servers.forEach(EurekaProcess::close);
    }

    @Override
    protected List<String> urlsOf(List<Integer> ports) {
        return ports.stream()
                .map(port -> "eureka://127.0.0.1:" + port + "?ttl=30s")
                .toList();
    }

    /** Also sends heartbeats. Without them, self-preservation would keep the crashed providers. */
    @Override
    protected void writeInstances(String service, List<String> hosts) {
        EurekaProcess server = servers.get(0);
        hosts.forEach(host -> server.registerForeign(service, service + "-" + host, host));
        heartbeats.scheduleAtFixedRate(
                () -> hosts.forEach(host -> server.renewLease(service, service + "-" + host)),
                30,
                30,
                TimeUnit.SECONDS);
    }

    @Override
    protected int countEntries(String service) {
        return servers.get(1).countInstances(service);
    }

    /** A crashed instance stays for two leases, one eviction interval and one cache interval. */
    @Override
    protected Duration changeTimeout() {
        return Duration.ofMinutes(5);
    }
}
