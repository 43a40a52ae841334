package io.rollcall.mock;

import io.rollcall.contract.RegistryCompatibility;
import java.net.URI;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;

/** Runs the published compatibility suite against the mock registry. */
class CompatibilityTest extends RegistryCompatibility {
    @AutoClose
    private static MockRegistry registry;

    @BeforeAll
    static void start() {
        registry = MockRegistry.builder()
                .token("t")
                .selfPreservation(Duration.ZERO)
                .start();
    }

    @Override
    protected URI registry() {
        return registry.uri();
    }

    @Override
    protected Map<String, String> headers() {
        return Map.of("Authorization", "Bearer t");
    }

    @Override
    protected void pass(Duration ttl) {
        registry.clock().advance(ttl);
    }
}
