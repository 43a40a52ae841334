package io.rollcall.mock;

import io.rollcall.contract.RegistryCompatibility;
import java.net.URI;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;

/** Runs the published compatibility suite against the mock registry. */
class CompatibilityTest extends RegistryCompatibility {
    private static final MockRegistry REGISTRY =
            MockRegistry.builder().token("t").selfPreservation(Duration.ZERO).start();

    @Override
    protected URI registry() {
        return REGISTRY.uri();
    }

    @Override
    protected Map<String, String> headers() {
        return Map.of("Authorization", "Bearer t");
    }

    @Override
    protected void pass(Duration ttl) {
        REGISTRY.clock().advance(ttl);
    }

    @AfterAll
    static void close() {
        REGISTRY.close();
    }
}
