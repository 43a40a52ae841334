package io.rollcall.consul;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rollcall.model.ServiceInstance;
import io.rollcall.registry.BackendContext;
import io.rollcall.registry.RegistryBackend;
import io.rollcall.registry.test.RegistryBackendContract;
import io.rollcall.testing.CallByNameContract;
import java.net.URI;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Runs the backend contract against a real agent. */
@Tag("process")
class ConsulContractTest extends RegistryBackendContract implements CallByNameContract {
    @RegisterExtension
    static final SharedAgent AGENT = new SharedAgent();

    @Override
    protected RegistryBackend connect(BackendContext context) {
        return new ConsulRegistryProvider().create(registryUrl(), context);
    }

    @Override
    public URI registryUrl() {
        return AGENT.get().uri("");
    }

    @Override
    protected void addInvalidEntry(String service) {
        AGENT.get().addIllegalEntry(service);
    }

    @Test
    void explainsValueWithTooManyBytes() {
        ServiceInstance instance =
                orders().toBuilder().metadata("note", "订".repeat(171)).build();

        assertThatThrownBy(() -> backend().register(instance))
                .hasMessageContaining("512 bytes per value")
                .hasMessageNotContaining("订");
    }
}
