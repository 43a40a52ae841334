package io.rollcall.etcd;

import io.rollcall.registry.BackendContext;
import io.rollcall.registry.RegistryBackend;
import io.rollcall.registry.test.RegistryBackendContract;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Runs the backend contract against a real server. */
@Tag("process")
class EtcdContractTest extends RegistryBackendContract {
    @RegisterExtension
    static final EtcdServer ETCD = EtcdServer.shared();

    @Override
    protected RegistryBackend connect(BackendContext context) {
        return new EtcdRegistryProvider().create(ETCD.uri(""), context);
    }
}
