package io.rollcall.internal.registry.http;

import io.rollcall.mock.MockRegistry;
import io.rollcall.registry.RegistryBackendProvider;
import io.rollcall.testing.RegistryCostContract;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the cost contract against Rollcall's own protocol. */
@Tag("extended")
class MockRegistryCostTest extends RegistryCostContract {
    @AutoClose
    private final MockRegistry registry =
            MockRegistry.builder().ttl(Duration.ofHours(1)).start();

    @Override
    protected RegistryBackendProvider provider() {
        return new HttpRegistryProvider();
    }

    @Override
    protected URI uri() {
        return registry.uri();
    }

    @Override
    protected int maxIdleKilobytes() {
        return 6;
    }

    @Test
    @Tag("slow")
    void changeStaysWithinAllocationLimit(@TempDir Path folder) {
        checkCostOfChange(folder, 1_000);
    }
}
