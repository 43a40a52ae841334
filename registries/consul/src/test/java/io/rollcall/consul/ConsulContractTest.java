package io.rollcall.consul;

import io.rollcall.registry.BackendContext;
import io.rollcall.registry.RegistryBackend;
import io.rollcall.registry.test.RegistryBackendContract;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Runs the backend contract against a real agent. */
@Tag("process")
class ConsulContractTest extends RegistryBackendContract {
    @RegisterExtension
    static final SharedAgent AGENT = new SharedAgent();

    @Override
    protected RegistryBackend connect(BackendContext context) {
        return new ConsulRegistryProvider().create(AGENT.get().uri(""), context);
    }
}
