package io.rollcall.gossip;

import io.rollcall.registry.BackendContext;
import io.rollcall.registry.Departure;
import io.rollcall.registry.RegistryBackend;
import io.rollcall.registry.test.RegistryBackendContract;
import io.rollcall.testing.CallByNameContract;
import io.rollcall.testing.process.ServerProcess;
import java.net.URI;
import java.util.Optional;

/** Runs the backend contract on real sockets, with the backend as the first member of a cluster. */
class GossipContractTest extends RegistryBackendContract implements CallByNameContract {
    private final int port = ServerProcess.freePort();

    @Override
    protected Optional<Departure> removalReason() {
        return Optional.of(Departure.EXPIRED);
    }

    @Override
    protected RegistryBackend connect(BackendContext context) {
        return new GossipRegistryProvider().create(URI.create("gossip://127.0.0.1:" + port + "?port=" + port), context);
    }

    /** Returns the URL of a further member, which joins the backend's cluster. */
    @Override
    public URI registryUrl() {
        backend().services(); // A member opens its port at the first request.
        return URI.create("gossip://127.0.0.1:" + port + "?port=" + ServerProcess.freePort());
    }
}
