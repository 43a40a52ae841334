package io.rollcall.testing;

import static io.rollcall.testing.process.TestTimeouts.AWAIT_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.rollcall.DiscoveredService;
import io.rollcall.Rollcall;
import io.rollcall.internal.registry.Backends;
import io.rollcall.mock.net.TcpProxy;
import io.rollcall.model.ServiceInstance;
import io.rollcall.random.Randomness;
import io.rollcall.registry.BackendContext;
import io.rollcall.registry.RegistryBackend;
import io.rollcall.registry.RegistryException;
import io.rollcall.registry.ServiceView;
import io.rollcall.time.TimeSource;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntConsumer;
import java.util.stream.Stream;

/**
 * The contract for discovery through two URLs of one server. Each URL is a proxy that can fail by itself. Every backend
 * with a server runs {@link #verifyContract}.
 */
public final class TwoEndpoints implements AutoCloseable {
    /** The service that the contract discovers. */
    public static final String SERVICE = "failover";

    private final IntConsumer deployment;
    private final TcpProxy firstProxy;
    private final TcpProxy secondProxy;
    private final List<String> urls;
    private final RegistryBackend first;
    private final RegistryBackend second;

    /** @param deployment replaces the only instance of {@link #SERVICE} with a new instance at the given port */
    public TwoEndpoints(URI server, IntConsumer deployment) {
        this.deployment = deployment;
        this.firstProxy = TcpProxy.to(server);
        this.secondProxy = TcpProxy.to(server);
        this.urls = Stream.of(firstProxy, secondProxy)
                .map(proxy -> server.toString()
                        .replace(
                                server.getRawAuthority(),
                                "127.0.0.1:" + proxy.address().getPort()))
                .toList();
        List<RegistryBackend> backends = Backends.create(urls, BackendContext.of(TimeSource.system(), AWAIT_TIMEOUT));
        this.first = backends.get(0);
        this.second = backends.get(1);
    }

    /**
     * Verifies a late response, a failover and the return, and a data loss that the other endpoint sees first.
     *
     * @param dataLoss restarts the server without the instance
     */
    public void verifyContract(Runnable dataLoss) {
        verifyLateResponse();
        Randomness noShuffle = () -> -1L;
        try (Rollcall caller = Rollcall.builder()
                .registry(urls.get(0), urls.get(1))
                .randomness(noShuffle)
                .build()) {
            DiscoveredService service = caller.service(SERVICE);
            awaitCaller(service, 8081);
            firstProxy.refuse();
            deployment.accept(8082);
            awaitCaller(service, 8082);

            firstProxy.heal();
            secondProxy.refuse();
            deployment.accept(8083);
            awaitCaller(service, 8083);

            verifyDataLoss(awaitList(first, 8083), dataLoss);
            deployment.accept(8084);
            awaitCaller(service, 8084);
        }
    }

    private void verifyLateResponse() {
        deployment.accept(8080);
        ServiceView initialView = awaitList(first, 8080);
        firstProxy.stallResponses();
        long requests = firstProxy.requests();
        CompletableFuture<ServiceView> lateResponse =
                CompletableFuture.supplyAsync(() -> fetchList(first), task -> new Thread(task).start());
        await().atMost(AWAIT_TIMEOUT).until(() -> firstProxy.requests() > requests);

        deployment.accept(8081);
        ServiceView newerView = awaitList(second, 8081);
        firstProxy.heal();

        // A backend with a shorter timeout of its own, such as ZooKeeper's session, may have given up on the response.
        ServiceView lateView =
                lateResponse.exceptionally(timeout -> initialView).join();
        assertThat(lateView.incarnation()).isEqualTo(initialView.incarnation());
        assertThat(ports(lateView.supersedes(newerView) ? lateView.instances() : newerView.instances()))
                .containsExactly(8081);
        assertThat(awaitList(first, 8081).incarnation()).isEqualTo(initialView.incarnation());
    }

    private void verifyDataLoss(ServiceView before, Runnable dataLoss) {
        firstProxy.refuse();
        assertThatThrownBy(() -> fetchList(first)).isInstanceOf(RegistryException.class);
        dataLoss.run();

        secondProxy.heal();
        ServiceView after = awaitList(second);
        firstProxy.heal();

        assertThat(after.supersedes(before)).isTrue();
        if (before.incarnation() != null) { // Kubernetes cannot report a data loss.
            assertThat(after.incarnation()).isNotEqualTo(before.incarnation());
        }
        assertThat(awaitList(first).incarnation())
                .as("one data loss counts once")
                .isEqualTo(after.incarnation());
    }

    /** Fetches the service without a known view, as a new watch does. */
    private static ServiceView fetchList(RegistryBackend backend) {
        return backend.fetch(SERVICE, null).orElseThrow();
    }

    private static ServiceView awaitList(RegistryBackend backend, Integer... ports) {
        return await().atMost(AWAIT_TIMEOUT)
                .ignoreException(RegistryException.class)
                .until(() -> fetchList(backend), view -> ports(view.instances()).equals(List.of(ports)));
    }

    private static void awaitCaller(DiscoveredService service, int port) {
        await().atMost(AWAIT_TIMEOUT).ignoreException(RegistryException.class).untilAsserted(() -> {
            List<ServiceInstance> instances = new ArrayList<>(service.instances());
            instances.removeAll(service.retained());
            assertThat(ports(instances)).containsExactly(port);
        });
    }

    private static List<Integer> ports(List<ServiceInstance> instances) {
        return instances.stream().map(ServiceInstance::port).toList();
    }

    @Override
    public void close() {
        first.close();
        second.close();
        firstProxy.close();
        secondProxy.close();
    }
}
