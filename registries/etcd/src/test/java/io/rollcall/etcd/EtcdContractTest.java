package io.rollcall.etcd;

import io.rollcall.registry.BackendContext;
import io.rollcall.registry.Departure;
import io.rollcall.registry.RegistryBackend;
import io.rollcall.registry.test.RegistryBackendContract;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Runs the backend contract against a real server. */
@Tag("process")
class EtcdContractTest extends RegistryBackendContract {
    @RegisterExtension
    static final EtcdServer ETCD = EtcdServer.shared();

    @Override
    protected Optional<Departure> removalReason() {
        return Optional.of(Departure.EXPIRED);
    }

    @Override
    protected RegistryBackend connect(BackendContext context) {
        return new EtcdRegistryProvider().create(ETCD.uri(""), context);
    }
}
