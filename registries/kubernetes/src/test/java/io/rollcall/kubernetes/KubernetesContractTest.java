package io.rollcall.kubernetes;

import io.rollcall.registry.BackendContext;
import io.rollcall.registry.RegistryBackend;
import org.junit.jupiter.api.extension.RegisterExtension;

class KubernetesContractTest extends SlicesContract {
    @RegisterExtension
    static final FakeApiServer SERVER = FakeApiServer.start();

    @Override
    protected RegistryBackend connect(BackendContext context) {
        return new KubernetesRegistryProvider().create(SERVER.uri(""), context);
    }

    @Override
    void put(Slice slice) {
        SERVER.put(slice);
    }
}
