package io.rollcall.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.rollcall.Rollcall;
import io.rollcall.RollcallBuilder;
import io.rollcall.mock.net.TcpProxy;
import io.rollcall.model.ServiceInstance;
import io.rollcall.testing.Fleet;
import io.rollcall.testing.HttpInstance;
import io.rollcall.testing.LongTimeouts;
import io.rollcall.testing.TwoEndpoints;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.function.IntConsumer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests Rollcall's public API when the API server is down, rejects requests or compacts its history. */
class KubernetesRollcallTest {
    @AutoClose
    private final FakeApiServer server = FakeApiServer.start();

    private static RollcallBuilder clientBuilder(TcpProxy network) {
        return LongTimeouts.builder()
                .registry("kubernetes://127.0.0.1:" + network.address().getPort() + "?namespace=shop")
                .retainLostInstances(Duration.ofMinutes(10)); // Longer than the calls take, even on a busy machine.
    }

    private TcpProxy network() {
        return TcpProxy.to(URI.create("tcp://127.0.0.1:" + server.port()));
    }

    /** Publishes one slice per instance, because all instances share a host and a slice has a single set of ports. */
    private void publish(List<HttpInstance> instances, String conditions) {
        for (HttpInstance instance : instances) {
            ServiceInstance pod = instance.instance().build();
            server.put(Slice.of("orders", pod.id()).port("http", pod.port()).pod(pod.id(), "127.0.0.1", conditions));
        }
    }

    @Test
    @Tag("process")
    void twoEndpointsShareOneHistory() {
        IntConsumer deployment = port -> server.put(
                Slice.of(TwoEndpoints.SERVICE, "1").port("http", port).pod("pod-" + port, "127.0.0.1", "ready"));
        try (TwoEndpoints endpoints = new TwoEndpoints(server.uri(""), deployment)) {
            endpoints.verifyContract(() -> server.put(Slice.of(TwoEndpoints.SERVICE, "1")));
        }
    }

    @Test
    @Tag("extended")
    void noCallFailsIfApiServerLosesData() throws Exception {
        try (TcpProxy network = network();
                Fleet fleet = new Fleet(3, () -> clientBuilder(network))) {
            List<HttpInstance> instances = fleet.serve();
            publish(instances, "ready");
            fleet.startCalls();

            network.refuse();
            network.cut();
            fleet.awaitCalls(150);
            server.store().clear();
            network.heal();
            fleet.awaitCalls(150);
            publish(instances, "ready");
            fleet.awaitCalls(150);

            assertThat(fleet.failedCalls()).isZero();
            assertThat(fleet.minKnownInstances()).isEqualTo(3);
        }
    }

    @Test
    void stopsCallingTerminatingPod() throws Exception {
        try (TcpProxy network = network();
                Fleet fleet = new Fleet(3, () -> clientBuilder(network))) {
            List<HttpInstance> instances = fleet.serve();
            publish(instances, "ready");
            fleet.startCalls();
            fleet.awaitCalls(25);

            HttpInstance terminatingPod = instances.get(0);
            publish(List.of(terminatingPod), "serving terminating");

            await().until(() -> {
                int initialRequests = terminatingPod.requests().size();
                fleet.awaitCalls(50);
                return terminatingPod.requests().size() == initialRequests;
            });
            assertThat(fleet.failedCalls()).isZero();
        }
    }

    @Test
    void onlyCallerIsUnreadyUntilItHasItsRole() {
        server.reject("shop", 403);
        try (TcpProxy network = network();
                Rollcall caller =
                        clientBuilder(network).prefetch("orders").probes(0).build();
                Rollcall provider = clientBuilder(network).probes(0).build()) {
            assertThat(readinessOf(provider)).isEqualTo(200);
            for (int probe = 0; probe < 5; probe++) {
                assertThat(readinessOf(caller)).isEqualTo(503);
            }

            server.reject("shop", 0);
            await().until(() -> readinessOf(caller) == 200);

            server.reject("shop", 403);
            assertThat(readinessOf(caller)).isEqualTo(200);
        }
    }

    @Test
    void deniedLookupDoesNotKeepPodUnready() {
        server.reject("tools", 403);
        try (TcpProxy network = network();
                Rollcall pod = clientBuilder(network).probes(0).build()) {
            assertThatThrownBy(() -> pod.service("flags.tools").instances()).hasMessageContaining("403");

            assertThat(readinessOf(pod)).isEqualTo(200);
        }
    }

    @Test
    @Tag("extended")
    void podIsReadyBeforeReadOfHangingApiServerTimesOut() throws IOException {
        try (ServerSocket hangingServer = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
                Rollcall pod = Rollcall.builder()
                        .registry("kubernetes://127.0.0.1:" + hangingServer.getLocalPort() + "?namespace=shop")
                        .registryTimeout(Duration.ofMinutes(1))
                        .prefetch("orders")
                        .probes(0)
                        .build()) {
            await().until(() -> readinessOf(pod) == 200);
        }
    }

    /** Retries a request that gets no response, because the probe server aborts a slow exchange. */
    private static int readinessOf(Rollcall rollcall) {
        int port = Objects.requireNonNull(rollcall.probeAddress()).getPort();
        URI probe = URI.create("http://127.0.0.1:" + port + "/healthz/ready");
        return await().ignoreExceptionsInstanceOf(IOException.class)
                .until(() -> ((HttpURLConnection) probe.toURL().openConnection()).getResponseCode(), Objects::nonNull);
    }

    @Test
    void pollsWithoutWatchPermission() throws Exception {
        server.reject("watch", 403);
        server.put(Slice.ready("orders", "a", "10.0.0.1"));
        try (TcpProxy network = network();
                Rollcall rollcall = clientBuilder(network).build()) {
            rollcall.service("orders").awaitInstances(1, Duration.ofSeconds(60));

            server.put(Slice.ready("orders", "b", "10.0.0.2"));

            await().until(() -> rollcall.service("orders").instances().size() == 2);
        }
    }
}
