package io.rollcall.kubernetes;

import io.rollcall.registry.BackendContext;
import io.rollcall.registry.RegistryBackend;
import org.junit.jupiter.api.AutoClose;

class KubernetesContractTest extends SlicesContract {
    @AutoClose
    private final FakeApiServer server = FakeApiServer.start();

    @Override
    protected RegistryBackend connect(BackendContext context) {
        return new KubernetesRegistryProvider().create(server.uri(""), context);
    }

    @Override
    void put(Slice slice) {
        server.put(slice);
    }
}
