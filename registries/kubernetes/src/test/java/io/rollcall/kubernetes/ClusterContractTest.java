package io.rollcall.kubernetes;

import io.rollcall.registry.BackendContext;
import io.rollcall.registry.RegistryBackend;
import io.rollcall.testing.process.RealCluster;
import java.net.URI;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;

/** Runs the tests of {@link KubernetesContractTest} against a real API server. */
@Tag("slow")
@Tag("cluster")
@ExtendWith(RealCluster.class)
class ClusterContractTest extends SlicesContract {
    /** A namespace that exists in every cluster and has no Services. */
    private static final String NAMESPACE = "kube-public";

    @Override
    protected RegistryBackend connect(BackendContext context) {
        RealCluster.run("kubectl delete endpointslices --all -n " + NAMESPACE);
        return new KubernetesRegistryProvider().create(URI.create("kubernetes:?namespace=" + NAMESPACE), context);
    }

    @Override
    void put(Slice slice) {
        RealCluster.run("kubectl delete endpointslices --all -n " + NAMESPACE);
        RealCluster.apply(slice.in(NAMESPACE).json().toString());
    }
}
