package io.rollcall.nacos;

import io.rollcall.mock.MockRegistry;
import io.rollcall.mock.clock.VirtualClock;
import io.rollcall.registry.RegistryBackendProvider;
import io.rollcall.testing.RegistryCostContract;
import java.net.URI;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;

/** Runs the cost contract against the mock registry's dialect, without push. */
@Tag("extended")
class NacosCostTest extends RegistryCostContract {
    @AutoClose
    private final MockRegistry registry =
            MockRegistry.builder().clock(VirtualClock.create()).start();

    @Override
    protected RegistryBackendProvider provider() {
        return new NacosRegistryProvider();
    }

    @Override
    protected URI uri() {
        return URI.create("nacos://127.0.0.1:" + registry.port() + "?push=false");
    }

    @Override
    protected int maxIdleKilobytes() {
        return 1_600;
    }

    @Override
    protected boolean polls() {
        return true;
    }

    @Override
    protected boolean addsUpRoundTrips() {
        return true;
    }

    @Override
    protected boolean confirmsListsByVersion() {
        return false;
    }
}
