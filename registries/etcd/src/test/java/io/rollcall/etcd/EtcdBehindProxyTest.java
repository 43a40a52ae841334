package io.rollcall.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rollcall.DiscoveredService;
import io.rollcall.Rollcall;
import io.rollcall.event.RollcallListener;
import io.rollcall.event.WatchChangedEvent;
import io.rollcall.model.ServiceSnapshot.Source;
import io.rollcall.registry.RegistryException;
import io.rollcall.testing.PushedSnapshots;
import io.rollcall.testing.process.Nginx;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests a real etcd behind a real nginx. */
@Tag("process")
class EtcdBehindProxyTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    @RegisterExtension
    static final EtcdServer ETCD = EtcdServer.shared();

    private final List<WatchChangedEvent> watchEvents = new CopyOnWriteArrayList<>();
    private final PushedSnapshots pushes = new PushedSnapshots();

    private Rollcall connect(Nginx proxy) {
        return Rollcall.builder()
                .registry("etcd://" + proxy.authority())
                .registryTimeout(Duration.ofSeconds(15))
                .listener(pushes)
                .listener(new RollcallListener() {
                    @Override
                    public void onWatchChanged(WatchChangedEvent event) {
                        watchEvents.add(event);
                    }
                })
                .build();
    }

    @Test
    void pollsWhileTheProxyBuffersTheWatch() {
        try (Nginx proxy = Nginx.inFrontOf(ETCD.port(), "");
                Rollcall caller = connect(proxy)) {
            DiscoveredService orders = caller.service("orders");
            orders.ready().toCompletableFuture().join();

            ETCD.put("/rollcall/services/orders/o-1", "10.0.0.1:8080");

            assertThat(orders.awaitInstances(1, TIMEOUT).source()).isEqualTo(Source.PULL);
            assertThat(watchEvents).as("the watch never counts as connected").isEmpty();
        }
    }

    @Test
    void watchesIfTheProxyDoesNotBuffer() {
        try (Nginx proxy = Nginx.inFrontOf(ETCD.port(), "proxy_buffering off;");
                Rollcall caller = connect(proxy)) {
            ETCD.put("/rollcall/services/orders/o-1", "10.0.0.1:8080");

            caller.service("orders");

            pushes.awaitPush("orders", 1);
        }
    }

    @Test
    void rejectionByTheProxyIsNotReportedAsWrongCredentials() {
        try (Nginx proxy = Nginx.inFrontOf(ETCD.port(), "deny all;");
                Rollcall caller = connect(proxy)) {
            assertThatThrownBy(caller::services)
                    .hasMessageContainingAll("403", "proxy")
                    .isInstanceOfSatisfying(
                            RegistryException.class,
                            e -> assertThat(e.kind()).isEqualTo(RegistryException.Kind.UNAVAILABLE));
        }
    }
}
