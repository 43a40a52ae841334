package io.rollcall.etcd;

import io.rollcall.registry.RegistryBackendProvider;
import io.rollcall.testing.RegistryCostContract;
import java.net.URI;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Runs the cost contract against a real server. */
@Tag("process")
class EtcdCostTest extends RegistryCostContract {
    @RegisterExtension
    static final EtcdServer ETCD = EtcdServer.shared();

    @Override
    protected RegistryBackendProvider provider() {
        return new EtcdRegistryProvider();
    }

    @Override
    protected URI uri() {
        return ETCD.uri("ttl=60m");
    }

    @Override
    protected int maxIdleKilobytes() {
        return 6;
    }

    @Override
    protected boolean sendsAllChanges() {
        return true;
    }
}
