package io.rollcall.zookeeper;

import io.rollcall.registry.RegistryBackendProvider;
import io.rollcall.testing.RegistryCostContract;
import java.net.URI;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Runs the cost contract against a real server. */
@Tag("process")
class ZookeeperCostTest extends RegistryCostContract {
    @RegisterExtension
    static final ZookeeperServer ZOOKEEPER = ZookeeperServer.start();

    @Override
    protected RegistryBackendProvider provider() {
        return new ZookeeperRegistryProvider();
    }

    @Override
    protected URI uri() {
        return ZOOKEEPER.uri("/cost");
    }

    @Override
    protected int maxIdleKilobytes() {
        return 8;
    }
}
