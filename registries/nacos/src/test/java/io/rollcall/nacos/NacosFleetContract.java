package io.rollcall.nacos;

import static org.awaitility.Awaitility.await;

import com.alibaba.nacos.api.exception.NacosException;
import com.alibaba.nacos.api.naming.NamingFactory;
import com.alibaba.nacos.api.naming.NamingService;
import com.alibaba.nacos.api.naming.pojo.Instance;
import io.rollcall.testing.HealthyFleetContract;
import io.rollcall.testing.process.NacosCluster;
import io.rollcall.testing.process.NacosProcess;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import tools.jackson.databind.json.JsonMapper;

/** Runs a healthy fleet on three Nacos nodes. The official client registers the large services. */
abstract class NacosFleetContract extends HealthyFleetContract {
    private final NacosCluster cluster;
    private @Nullable NamingService nacosClient;

    NacosFleetContract(NacosProcess.Version version) {
        this.cluster = new NacosCluster(version);
    }

    @Override
    protected List<Integer> startCluster() throws NacosException {
        cluster.start();
        nacosClient =
                NamingFactory.createNamingService("127.0.0.1:" + cluster.node(0).port());
        await().until(nacosClient::getServerStatus, "UP"::equals);
        return IntStream.range(0, 3)
                .mapToObj(index -> cluster.node(index).port())
                .toList();
    }

    @AfterAll
    void stopCluster() throws NacosException {
        try (cluster) {
            if (nacosClient != null) {
                nacosClient.shutDown();
            }
        }
    }

    @Override
    protected List<String> urlsOf(List<Integer> ports) {
        return ports.stream().map(port -> "nacos://127.0.0.1:" + port).toList();
    }

    @Override
    protected List<Integer> portOffsets() {
        return List.of(0, 1_000);
    }

    @Override
    protected void writeInstances(String service, List<String> hosts) throws NacosException {
        nacosClient.batchRegisterInstance(
                service,
                "DEFAULT_GROUP",
                hosts.stream().map(NacosFleetContract::instanceAt).toList());
    }

    static Instance instanceAt(String host) {
        Instance instance = new Instance();
        instance.setIp(host);
        instance.setPort(80);
        return instance;
    }

    @Override
    protected int countEntries(String service) {
        return JsonMapper.shared()
                .readTree(cluster.node(1).list("serviceName=" + service))
                .path("hosts")
                .size();
    }
}
