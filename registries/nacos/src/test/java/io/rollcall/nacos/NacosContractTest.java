package io.rollcall.nacos;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rollcall.mock.MockRegistry;
import io.rollcall.model.ServiceInstance;
import io.rollcall.registry.BackendContext;
import io.rollcall.registry.Departure;
import io.rollcall.registry.RegistryBackend;
import io.rollcall.registry.test.RegistryBackendContract;
import io.rollcall.testing.CallByNameContract;
import java.net.URI;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Runs the backend contract over the V1 API, which the backend prefers. */
class NacosContractTest extends RegistryBackendContract implements CallByNameContract {
    private final MockRegistry registry = MockRegistry.start();

    @Override
    protected Optional<Departure> removalReason() {
        return Optional.of(Departure.UNKNOWN);
    }

    @Override
    protected RegistryBackend connect(BackendContext context) {
        return new NacosRegistryProvider().create(registryUrl(), context);
    }

    @Override
    public URI registryUrl() {
        return URI.create("nacos://127.0.0.1:" + registry.port() + "?poll=1s");
    }

    @Override
    protected void startOutage() {
        registry.faults().on().respond(503).untilCleared();
    }

    @Override
    protected void endOutage() {
        registry.faults().clear();
    }

    @AfterEach
    void stop() {
        registry.close();
    }

    @Test
    void explainsMetadataThatIsTooLongInTotal() {
        ServiceInstance instance = orders().toBuilder()
                .metadata("a", "x".repeat(500))
                .metadata("b", "x".repeat(500))
                .build();

        assertThatThrownBy(() -> backend().register(instance)).hasMessageContaining("Nacos allows 1,024 characters");
    }
}
