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
    private static final Duration HEARTBEAT = Duration.ofSeconds(10);

    @RegisterExtension
    static final EtcdServer ETCD = EtcdServer.shared();

    /** The virtual time controls only when heartbeats are due. */
    private final VirtualScheduler time = new VirtualScheduler();

    private final TcpProxy line = TcpProxy.to(new InetSocketAddress(InetAddress.getLoopbackAddress(), ETCD.port()));
    private final BackendContext context =
            BackendContext.of(time, Duration.ofSeconds(20)).withScope(new RegistryScope());
    private final RegistryBackend process = new EtcdRegistryProvider()
            .create(URI.create("etcd://127.0.0.1:" + line.address().getPort()), context);

    @AfterEach
    void close() {
        process.close();
        line.close();
    }

    private List<ServiceInstance> registered(int count) {
        List<ServiceInstance> instances = IntStream.range(0, count)
                .mapToObj(i -> ServiceInstance.named("till")
                        .id("t-" + i)
                        .host("10.0.0.1")
                        .port(i + 1)
                        .generation(1)
                        .build())
                .toList();
        instances.forEach(process::register);
        return instances;
    }

    @Test
    void heartbeatsOfAllInstancesAreTwoRequests() {
        List<ServiceInstance> instances = registered(20);
        long before = line.requests();

        time.advance(HEARTBEAT);
        instances.forEach(process::renew);

        assertThat(line.requests() - before).isEqualTo(2);
    }

    @Test
    void removesAbandonedInstanceFromSharedLease() {
        List<ServiceInstance> instances = registered(2);
        ServiceInstance renewed = instances.get(0);
        process.release(instances.get(1));

        for (int i = 0; i < 3; i++) {
            time.advance(HEARTBEAT);
            process.renew(renewed);
        }

        assertThat(process.fetch("till", null).orElseThrow().instances()).containsExactly(renewed);
    }

    @Test
    void keepsInstanceWhoseHeartbeatsAreLateOrThatIsRegisteredAgain() {
        List<ServiceInstance> instances = registered(3);
        process.release(instances.get(1));
        process.register(instances.get(1));

        time.advance(HEARTBEAT.multipliedBy(4));
        process.renew(instances.get(0));

        assertThat(process.fetch("till", null).orElseThrow().instances()).hasSize(3);
    }

    @Test
    void removesAbandonedInstanceThroughAnotherEndpoint() {
        List<ServiceInstance> instances = registered(2);
        process.release(instances.get(1));
        try (RegistryBackend other = new EtcdRegistryProvider().create(ETCD.uri(""), context)) {
            other.register(instances.get(0));
            other.renew(instances.get(0));
            assertThat(other.fetch("till", null).orElseThrow().instances())
                    .as("another relay may take over")
                    .hasSize(2);

            time.advance(HEARTBEAT.multipliedBy(3));
            other.renew(instances.get(0));

            assertThat(other.fetch("till", null).orElseThrow().instances()).containsExactly(instances.get(0));
        }
    }

    @Test
    void removesInstanceLaterIfDeregistrationFailed() {
        List<ServiceInstance> instances = registered(2);
        line.refuse();
        assertThatThrownBy(() -> process.deregister(instances.get(1))).isInstanceOf(RegistryException.class);
        line.heal();

        for (int i = 0; i < 3; i++) {
            time.advance(HEARTBEAT);
            process.renew(instances.get(0));
        }

        assertThat(process.fetch("till", null).orElseThrow().instances()).containsExactly(instances.get(0));
    }

    @Test
    void renewalDetectsExternallyRemovedInstance() {
        ServiceInstance removed = registered(3).get(0);
        ETCD.call("kv/deleterange", "{\"key\":\"" + EtcdServer.encoded("/rollcall/services/till/t-0") + "\"}");

        time.advance(HEARTBEAT);

        assertThatThrownBy(() -> process.renew(removed))
                .isInstanceOfSatisfying(
                        RegistryException.class, e -> assertThat(e.kind()).isEqualTo(Kind.NOT_FOUND));
    }
}
