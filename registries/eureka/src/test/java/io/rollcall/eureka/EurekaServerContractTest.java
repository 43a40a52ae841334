package io.rollcall.eureka;

import io.rollcall.registry.BackendContext;
import io.rollcall.registry.RegistryBackend;
import io.rollcall.registry.test.RegistryBackendContract;
import io.rollcall.testing.CallByNameContract;
import io.rollcall.testing.process.EurekaProcess;
import java.net.URI;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Runs the backend contract against a real server. */
@Tag("process")
class EurekaServerContractTest extends RegistryBackendContract implements CallByNameContract {
    @RegisterExtension
    static final EurekaProcess EUREKA = EurekaProcess.shared();

    @Override
    protected RegistryBackend connect(BackendContext context) {
        return new EurekaRegistryProvider().create(registryUrl(), context);
    }

    @Override
    public URI registryUrl() {
        return EUREKA.uri();
    }

    @Override
    protected void addInvalidEntry(String service) {
        EUREKA.addIllegalEntry(service);
    }
}
