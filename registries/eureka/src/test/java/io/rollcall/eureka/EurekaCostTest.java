package io.rollcall.eureka;

import io.rollcall.mock.MockRegistry;
import io.rollcall.mock.clock.VirtualClock;
import io.rollcall.registry.RegistryBackend;
import io.rollcall.registry.RegistryBackendProvider;
import io.rollcall.testing.RegistryCostContract;
import java.net.URI;
import java.time.Duration;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;

/** Runs the cost contract against the mock registry's dialect. */
@Tag("extended")
class EurekaCostTest extends RegistryCostContract {
    private final VirtualClock clock = VirtualClock.create();

    @AutoClose
    private final MockRegistry registry = MockRegistry.builder().clock(clock).start();

    @Override
    protected RegistryBackendProvider provider() {
        return new EurekaRegistryProvider();
    }

    @Override
    protected URI uri() {
        return URI.create("eureka://127.0.0.1:" + registry.port() + "?ttl=60m");
    }

    @Override
    protected int maxIdleKilobytes() {
        return 10;
    }

    @Override
    protected boolean polls() {
        return true;
    }

    @Override
    protected boolean sendsAllChanges() {
        return true;
    }

    @Override
    protected void expireRecentChanges() {
        try (RegistryBackend other = createBackend(uri())) {
            other.services(); // The mock registry notices changes when a client lists them.
        }
        clock.advance(Duration.ofMinutes(4));
    }
}
