package io.rollcall.etcd;

import io.rollcall.registry.BackendContext;
import io.rollcall.registry.Departure;
import io.rollcall.registry.RegistryBackend;
import io.rollcall.registry.test.RegistryBackendContract;
import io.rollcall.testing.CallByNameContract;
import java.net.URI;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Runs the backend contract against a real server. */
@Tag("process")
class EtcdContractTest extends RegistryBackendContract implements CallByNameContract {
    @RegisterExtension
    static final EtcdServer ETCD = EtcdServer.shared();

    @Override
    protected Optional<Departure> removalReason() {
        return Optional.of(Departure.EXPIRED);
    }

    @Override
    protected RegistryBackend connect(BackendContext context) {
        return new EtcdRegistryProvider().create(registryUrl(), context);
    }

    @Override
    public URI registryUrl() {
        return ETCD.uri("");
    }

    @Override
    protected void addInvalidEntry(String service) {
        ETCD.addIllegalEntry(service);
    }
}
