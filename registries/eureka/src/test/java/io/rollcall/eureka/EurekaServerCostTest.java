package io.rollcall.eureka;

import io.rollcall.registry.RegistryBackendProvider;
import io.rollcall.testing.RegistryCostContract;
import io.rollcall.testing.process.EurekaProcess;
import java.net.URI;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;

/** Runs the cost contract against a real server, which keeps its recent changes for only 10 s. */
@Tag("slow")
class EurekaServerCostTest extends RegistryCostContract {
    @AutoClose
    private final EurekaProcess eureka = EurekaProcess.start(
            "--eureka.server.retention-time-in-m-s-in-delta-queue=10000",
            "--eureka.server.delta-retention-timer-interval-in-ms=1000",
            "--eureka.server.response-cache-auto-expiration-in-seconds=1");

    @Override
    protected RegistryBackendProvider provider() {
        return new EurekaRegistryProvider();
    }

    @Override
    protected URI uri() {
        return URI.create("eureka://" + eureka.uri().getAuthority() + "?ttl=60m");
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
        eureka.awaitEmptyDelta();
    }
}
