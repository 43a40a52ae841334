package io.rollcall.internal.discovery;

import static io.rollcall.internal.discovery.DiscoveryFixture.ids;
import static io.rollcall.internal.discovery.DiscoveryFixture.up;
import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.model.ServiceInstance;
import io.rollcall.model.ServiceSnapshot.Source;
import io.rollcall.registry.ServiceView;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests a registry that sends another list with the revision of the cached list. */
class RepeatedRevisionTest {
    private final DiscoveryFixture fixture = new DiscoveryFixture();
    private CachedService users;

    @BeforeEach
    void watchService() {
        listInstances(up("old"));
        users = fixture.watchService("users");
    }

    @Test
    void acceptsOtherInstances() {
        listInstances(up("new"));

        assertThat(ids(users)).containsExactly("new");
    }

    @Test
    void ignoresEmptyList() {
        listInstances();

        assertThat(ids(users)).containsExactly("old");
    }

    @Test
    void watchDoesNotConfirmOtherInstancesFromLateFetch() {
        ResponseFilter filter = new ResponseFilter();
        ServiceView pushedView = viewOf(up("new"));
        ServiceView polledView = viewOf(up("old"));

        filter.offerView(pushedView, pushedView, Source.PUSH, 1, 2);
        filter.offerView(polledView, polledView, Source.POLL, 0, 3);

        assertThat(filter.agreesWithWatch()).isFalse();
    }

    private static ServiceView viewOf(ServiceInstance... instances) {
        return ServiceView.builder("users")
                .revision(13)
                .instances(List.of(instances))
                .build();
    }

    private void listInstances(ServiceInstance... instances) {
        fixture.registry.setView(viewOf(instances));
        fixture.registry.endWatches();
        fixture.advance(Duration.ofSeconds(10));
    }
}
