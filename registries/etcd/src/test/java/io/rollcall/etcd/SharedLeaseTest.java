package io.rollcall.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rollcall.mock.net.TcpProxy;
import io.rollcall.model.ServiceInstance;
import io.rollcall.registry.BackendContext;
import io.rollcall.registry.RegistryBackend;
import io.rollcall.registry.RegistryException;
import io.rollcall.registry.RegistryException.Kind;
import io.rollcall.registry.RegistryScope;
import io.rollcall.testing.VirtualScheduler;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests a process with many instances, such as a relay. A proxy counts the requests to etcd. */
@Tag("process")
class SharedLeaseTest {
    private static final Duration HEARTBEAT_INTERVAL = Duration.ofSeconds(10);

    @RegisterExtension
    static final EtcdServer ETCD = EtcdServer.shared();

    /** The virtual time controls only when heartbeats are due. */
    private final VirtualScheduler time = new VirtualScheduler();

    private final TcpProxy proxy = TcpProxy.to(new InetSocketAddress(InetAddress.getLoopbackAddress(), ETCD.port()));
    private final BackendContext context =
            BackendContext.of(time, Duration.ofSeconds(20)).withScope(new RegistryScope());
    private final RegistryBackend backend = new EtcdRegistryProvider()
            .create(URI.create("etcd://127.0.0.1:" + proxy.address().getPort()), context);

    @AfterEach
    void close() {
        backend.close();
        proxy.close();
    }

    private List<ServiceInstance> registerInstances(int count) {
        List<ServiceInstance> instances = IntStream.range(0, count)
                .mapToObj(i -> ServiceInstance.named("till")
                        .id("t-" + i)
                        .host("10.0.0.1")
                        .port(i + 1)
                        .generation(1)
                        .build())
                .toList();
        instances.forEach(backend::register);
        return instances;
    }

    @Test
    void heartbeatsOfAllInstancesAreTwoRequests() {
        List<ServiceInstance> instances = registerInstances(20);
        long initialRequests = proxy.requests();

        time.advance(HEARTBEAT_INTERVAL);
        instances.forEach(backend::renew);

        assertThat(proxy.requests() - initialRequests).isEqualTo(2);
    }

    @Test
    void removesAbandonedInstanceFromSharedLease() {
        List<ServiceInstance> instances = registerInstances(2);
        ServiceInstance runningInstance = instances.get(0);
        backend.release(instances.get(1));

        for (int i = 0; i < 3; i++) {
            time.advance(HEARTBEAT_INTERVAL);
            backend.renew(runningInstance);
        }

        assertThat(backend.fetch("till", null).orElseThrow().instances()).containsExactly(runningInstance);
    }

    @Test
    void keepsInstanceWhoseHeartbeatsAreLateOrThatIsRegisteredAgain() {
        List<ServiceInstance> instances = registerInstances(3);
        backend.release(instances.get(1));
        backend.register(instances.get(1));

        time.advance(HEARTBEAT_INTERVAL.multipliedBy(4));
        backend.renew(instances.get(0));

        assertThat(backend.fetch("till", null).orElseThrow().instances()).hasSize(3);
    }

    @Test
    void removesAbandonedInstanceThroughAnotherEndpoint() {
        List<ServiceInstance> instances = registerInstances(2);
        backend.release(instances.get(1));
        try (RegistryBackend otherEndpoint = new EtcdRegistryProvider().create(ETCD.uri(""), context)) {
            otherEndpoint.register(instances.get(0));
            otherEndpoint.renew(instances.get(0));
            assertThat(otherEndpoint.fetch("till", null).orElseThrow().instances())
                    .as("another relay may take over")
                    .hasSize(2);

            time.advance(HEARTBEAT_INTERVAL.multipliedBy(3));
            otherEndpoint.renew(instances.get(0));

            assertThat(otherEndpoint.fetch("till", null).orElseThrow().instances())
                    .containsExactly(instances.get(0));
        }
    }

    @Test
    void removesInstanceLaterIfDeregistrationFailed() {
        List<ServiceInstance> instances = registerInstances(2);
        proxy.refuse();
        assertThatThrownBy(() -> backend.deregister(instances.get(1))).isInstanceOf(RegistryException.class);
        proxy.heal();

        for (int i = 0; i < 3; i++) {
            time.advance(HEARTBEAT_INTERVAL);
            backend.renew(instances.get(0));
        }

        assertThat(backend.fetch("till", null).orElseThrow().instances()).containsExactly(instances.get(0));
    }

    @Test
    void renewalDetectsExternallyRemovedInstance() {
        ServiceInstance removedInstance = registerInstances(3).get(0);
        ETCD.call("kv/deleterange", "{\"key\":\"" + EtcdServer.base64("/rollcall/services/till/t-0") + "\"}");

        time.advance(HEARTBEAT_INTERVAL);

        assertThatThrownBy(() -> backend.renew(removedInstance))
                .isInstanceOfSatisfying(
                        RegistryException.class, e -> assertThat(e.kind()).isEqualTo(Kind.NOT_FOUND));
    }
}
