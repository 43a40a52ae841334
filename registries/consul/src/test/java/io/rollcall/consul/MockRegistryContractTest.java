package io.rollcall.consul;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rollcall.mock.MockRegistry;
import io.rollcall.model.ServiceInstance;
import io.rollcall.registry.BackendContext;
import io.rollcall.registry.RegistryBackend;
import io.rollcall.registry.test.RegistryBackendContract;
import io.rollcall.testing.CallByNameContract;
import java.net.URI;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Runs the backend contract against mock-registry, which must behave like a real agent. */
@Execution(ExecutionMode.CONCURRENT) // Each test has its own registry, and the starter waits for this module.
class MockRegistryContractTest extends RegistryBackendContract implements CallByNameContract {
    private final MockRegistry registry = MockRegistry.start();

    @AfterEach
    void close() {
        registry.close();
    }

    @Override
    protected RegistryBackend connect(BackendContext context) {
        return new ConsulRegistryProvider().create(registryUrl(), context);
    }

    @Override
    public URI registryUrl() {
        return URI.create("consul://127.0.0.1:" + registry.port());
    }

    @Override
    protected void startOutage() {
        registry.faults().on().respond(503).untilCleared();
    }

    @Override
    protected void endOutage() {
        registry.faults().clear();
    }

    @Test
    void explainsValueWithTooManyBytes() {
        ServiceInstance instance =
                orders().toBuilder().metadata("note", "订".repeat(171)).build();

        assertThatThrownBy(() -> backend().register(instance)).hasMessageContaining("512 bytes per value");
    }
}
