package io.rollcall.consul;

import io.rollcall.registry.RegistryBackendProvider;
import io.rollcall.testing.RegistryCostContract;
import java.net.URI;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Runs the cost contract against a real agent. */
@Tag("process")
class ConsulCostTest extends RegistryCostContract {
    @RegisterExtension
    static final SharedAgent AGENT = new SharedAgent();

    @Override
    protected RegistryBackendProvider provider() {
        return new ConsulRegistryProvider();
    }

    @Override
    protected URI uri() {
        return AGENT.get().uri("ttl=60m");
    }

    @Override
    protected int maxIdleKilobytes() {
        return 180;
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
