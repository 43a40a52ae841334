package io.rollcall.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rollcall.registry.BackendContext;
import io.rollcall.time.TimeSource;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class KubernetesUrlTest {
    private static final BackendContext CONTEXT = BackendContext.of(TimeSource.system(), Duration.ofSeconds(60));
    private static final ServiceAccount NO_ACCOUNT = new ServiceAccount(Map.of(), Path.of("nowhere"));

    private static Cluster cluster(String url, ServiceAccount account) {
        return Cluster.of(KubernetesUrl.of(URI.create(url)), account, CONTEXT);
    }

    @ParameterizedTest
    @CsvSource({
        "kubernetes://127.0.0.1, http://127.0.0.1:8001/, default",
        "kubernetess://10.0.0.1?namespace=shop, https://10.0.0.1:6443/, shop",
        "kubernetess://host/k8s/clusters/c-1?namespace=shop, https://host:6443/k8s/clusters/c-1/, shop",
    })
    void namesTheServerAndTheNamespace(String url, String server, String namespace) {
        Cluster cluster = cluster(url, NO_ACCOUNT);

        assertThat(cluster.slicesUrl(SliceSelection.ALL))
                .hasToString(server + "apis/discovery.k8s.io/v1/namespaces/" + namespace
                        + "/endpointslices?labelSelector=kubernetes.io%2Fservice-name");
        assertThat(cluster.name()).endsWith("?namespace=" + namespace);
    }

    @Test
    void usesServiceAccountIfUrlHasNoHost(@TempDir Path folder) throws Exception {
        Files.writeString(folder.resolve("namespace"), "shop\n");
        ServiceAccount pod = new ServiceAccount(
                Map.of("KUBERNETES_SERVICE_HOST", "fd00::1", "KUBERNETES_SERVICE_PORT", "443"), folder);

        assertThatThrownBy(() -> cluster("kubernetes:///", pod))
                .hasMessageContaining("token")
                .hasMessageContaining("automountServiceAccountToken");

        Files.writeString(folder.resolve("token"), "secret");
        assertThat(pod.server()).hasToString("https://[fd00::1]/");
        assertThat(pod.namespace()).isEqualTo("shop");
    }

    @Test
    void suggestsProxyWithoutClusterOrKubeconfig(@TempDir Path home) {
        ServiceAccount account = new ServiceAccount(Map.of("HOME", home.toString()), home);

        assertThatThrownBy(() -> cluster("kubernetes:///", account))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("kubectl proxy");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "kubernetes://host?namespace=Shop",
                "kubernetes://host?namespace=a/../b",
                "kubernetes://host?cluster=kind",
                "kubernetes://host?port=http&port=grpc",
            })
    void rejectsInvalidUrl(String url) {
        assertThatThrownBy(() -> cluster(url, NO_ACCOUNT).url().port())
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageStartingWith("registry: ");
    }
}
