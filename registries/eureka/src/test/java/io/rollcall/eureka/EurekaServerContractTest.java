package io.rollcall.eureka;

import io.rollcall.registry.BackendContext;
import io.rollcall.registry.RegistryBackend;
import io.rollcall.registry.test.RegistryBackendContract;
import io.rollcall.testing.process.EurekaProcess;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Runs the backend contract against a real server. */
@Tag("process")
class EurekaServerContractTest extends RegistryBackendContract {
    @RegisterExtension
    static final EurekaProcess EUREKA = EurekaProcess.shared();

    @Override
    protected RegistryBackend connect(BackendContext context) {
        return new EurekaRegistryProvider().create(EUREKA.uri(), context);
    }
}
