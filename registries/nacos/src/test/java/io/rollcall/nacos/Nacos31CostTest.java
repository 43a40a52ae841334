package io.rollcall.nacos;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import com.alibaba.nacos.api.exception.NacosException;
import com.alibaba.nacos.api.naming.NamingFactory;
import com.alibaba.nacos.api.naming.NamingService;
import com.alibaba.nacos.api.naming.pojo.Instance;
import io.rollcall.mock.net.TcpProxy;
import io.rollcall.model.ServiceInstance;
import io.rollcall.registry.RegistryBackend;
import io.rollcall.registry.RegistryBackendProvider;
import io.rollcall.testing.RegistryCostContract;
import io.rollcall.testing.process.NacosProcess;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;

/** Runs the cost contract against a real Nacos 3.1 server, with push. */
@Tag("slow")
class Nacos31CostTest extends RegistryCostContract {
    private static final int GRPC_OFFSET = 1_000;
    private static final int LARGE_SERVICE_SIZE = 100;

    @AutoClose
    private final NacosProcess nacos = NacosProcess.start(NacosProcess.Version.V3_1);

    private @Nullable NamingService batchWriter;

    @AfterEach
    void closeBatchWriter() throws NacosException {
        if (batchWriter != null) {
            batchWriter.shutDown();
        }
    }

    /** Writes a large service in one batch, because 2,000 single writes can outlast Nacos' longest lease. */
    @Override
    protected void addService(String service, List<ServiceInstance> instances) {
        if (instances.size() < LARGE_SERVICE_SIZE) {
            super.addService(service, instances);
        } else {
            assertDoesNotThrow(() -> writeBatch(service, instances));
        }
    }

    private void writeBatch(String service, List<ServiceInstance> instances) throws NacosException {
        if (batchWriter == null) {
            batchWriter = NamingFactory.createNamingService("127.0.0.1:" + nacos.port());
        }
        List<Instance> batch = instances.stream()
                .map(instance -> NacosFleetContract.instanceAt(instance.host()))
                .toList();
        batchWriter.batchRegisterInstance(service, "DEFAULT_GROUP", batch);
    }

    @Override
    protected RegistryBackendProvider provider() {
        return new NacosRegistryProvider();
    }

    @Override
    protected URI uri() {
        return nacos.uri("ttl=90s");
    }

    @Override
    protected int maxIdleKilobytes() {
        return 12;
    }

    @Override
    protected boolean polls() {
        return true;
    }

    @Override
    protected void keepRegistered(RegistryBackend backend, List<ServiceInstance> instances) {
        instances.forEach(backend::renew);
    }

    @Override
    protected List<TcpProxy> startProxies() {
        int port = NacosProcess.freePorts();
        return List.of(
                TcpProxy.to(new InetSocketAddress("127.0.0.1", nacos.port()), port),
                TcpProxy.to(new InetSocketAddress("127.0.0.1", nacos.port() + GRPC_OFFSET), port + GRPC_OFFSET));
    }

    @Override
    protected List<Integer> ports() {
        return List.of(nacos.port(), nacos.port() + GRPC_OFFSET);
    }

    @Override
    protected void measureDistantClients(int port) throws Exception {
        // The first round only warms up the server, which would otherwise be faster for the second client.
        measureDistance("warm-up", () -> connectNacosClient(port));
        super.measureDistantClients(port);
        measureDistance("nacos-client", () -> connectNacosClient(port));
    }

    private static DistantClient connectNacosClient(int port) throws NacosException {
        NamingService client = NamingFactory.createNamingService("127.0.0.1:" + port);
        return new DistantClient(
                service -> assertDoesNotThrow(() -> client.getAllInstances(service))
                        .size(),
                () -> assertDoesNotThrow(client::shutDown));
    }

    @Override
    protected boolean confirmsListsByVersion() {
        return false;
    }
}
