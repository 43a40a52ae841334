package io.rollcall.benchmarks.peers;

import io.rollcall.benchmarks.machine.TemporaryFolder;
import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.retry.RetryOneTime;
import org.apache.curator.x.discovery.ServiceDiscovery;
import org.apache.curator.x.discovery.ServiceDiscoveryBuilder;
import org.apache.curator.x.discovery.ServiceInstance;
import org.apache.curator.x.discovery.ServiceType;
import org.apache.zookeeper.server.ServerCnxnFactory;
import org.apache.zookeeper.server.ZooKeeperServer;

/** A ZooKeeper server in this process, with services that Curator has registered. */
final class GatewayZookeeper implements AutoCloseable {
    private static final int TICK_MILLIS = 2_000;

    private final TemporaryFolder folder = TemporaryFolder.create("zookeeper");
    private final ServerCnxnFactory server;

    GatewayZookeeper(int services) throws Exception {
        System.setProperty("zookeeper.forceSync", "no");
        File data = folder.path().toFile();
        server = ServerCnxnFactory.createFactory(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.startup(new ZooKeeperServer(data, data, TICK_MILLIS));
        try (CuratorFramework curator = connect(address())) {
            ServiceDiscovery<Void> discovery = discovery(curator);
            for (int i = 0; i < services * GatewayCaller.INSTANCES; i++) {
                discovery.registerService(ServiceInstance.<Void>builder()
                        .name("s" + i / GatewayCaller.INSTANCES)
                        .address("127.0.0.1")
                        .port(10_000 + i)
                        .serviceType(ServiceType.PERMANENT)
                        .build());
            }
        }
    }

    static CuratorFramework connect(String address) {
        CuratorFramework curator = CuratorFrameworkFactory.newClient(address, new RetryOneTime(100));
        curator.start();
        return curator;
    }

    static ServiceDiscovery<Void> discovery(CuratorFramework curator) {
        return ServiceDiscoveryBuilder.builder(Void.class)
                .client(curator)
                .basePath("/services")
                .build();
    }

    String address() {
        return "127.0.0.1:" + server.getLocalPort();
    }

    @Override
    public void close() throws IOException {
        server.shutdown();
        folder.close();
    }
}
