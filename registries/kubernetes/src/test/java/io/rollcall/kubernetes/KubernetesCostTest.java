package io.rollcall.kubernetes;

import io.rollcall.model.ServiceInstance;
import io.rollcall.registry.RegistryBackendProvider;
import io.rollcall.testing.RegistryCostContract;
import java.net.URI;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;

/** Runs the cost contract against a simulated API server. */
@Tag("extended")
class KubernetesCostTest extends RegistryCostContract {
    @AutoClose
    private final FakeApiServer server = FakeApiServer.start();

    @Override
    protected RegistryBackendProvider provider() {
        return new KubernetesRegistryProvider();
    }

    @Override
    protected URI uri() {
        return server.uri("");
    }

    @Override
    protected int maxIdleKilobytes() {
        return 25;
    }

    @Override
    protected void addService(String service, List<ServiceInstance> instances) {
        Slice slice = Slice.of(service, "1").port("http", 8080);
        instances.forEach(instance -> slice.pod(instance.id(), instance.host(), "ready"));
        server.put(slice);
    }
}
