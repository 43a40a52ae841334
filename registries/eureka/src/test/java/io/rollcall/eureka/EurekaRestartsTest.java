package io.rollcall.eureka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rollcall.registry.RegistryException;
import io.rollcall.registry.ServiceView;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that each restart of Eureka changes the incarnation of all services exactly once. */
class EurekaRestartsTest extends EurekaListsFixture {
    private ManualWatch watch;
    private ServiceView before;

    @BeforeEach
    void watchServices() {
        register("users", "u");
        register("orders", "a", "b", "c");
        watch = new ManualWatch(lists, "users", "orders");
        before = watch.latest("orders");
    }

    @Test
    void restartThatServiceListSeesFirstReachesUnchangedService() {
        registry.restartEmpty();
        register("users", "u");
        lists.services();

        watch.poll();

        assertRestartIsPublished(watch);
    }

    @Test
    void restartThatAnotherEndpointSeesReachesAllServices() {
        failPoll();
        registry.deregister("orders", "a");

        assertRestartIsPublished(new ManualWatch(newEndpoint(), "users", "orders"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void reportsRestartOnceIfFetchSeesItFirst(boolean failsOver) {
        EurekaLists next = failsOver ? newEndpoint() : lists;
        next.services();
        failPoll();
        registry.restartEmpty();

        ServiceView fetched = next.fetch("orders", before);

        assertThat(new ManualWatch(next, "orders").latest("orders").incarnation())
                .isEqualTo(fetched.incarnation())
                .isNotEqualTo(before.incarnation());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void downloadsSoonAfterRepairIfRequestHasFailed(boolean failsOver) {
        EurekaLists next = failsOver ? newEndpoint() : lists;
        next.services();
        proxy.reject(DELTA, 404);
        next.services();
        failPoll();
        registry.restartEmpty();

        assertRestartIsPublished(new ManualWatch(next, "users", "orders"));
    }

    @Test
    void removalsInDeltaAreNoRestart() {
        List.of("a", "b", "c").forEach(id -> registry.deregister("orders", id));

        watch.poll();

        assertThat(ids(watch.latest("orders"))).isEmpty();
        assertThat(watch.latest("orders").incarnation()).isEqualTo(before.incarnation());
    }

    private void failPoll() {
        proxy.reject(DELTA, 503);
        assertThatThrownBy(watch::poll).isInstanceOf(RegistryException.class);
        proxy.heal();
    }

    private void assertRestartIsPublished(ManualWatch by) {
        assertThat(ids(by.latest("orders"))).doesNotContain("a");
        assertThat(by.latest("users").incarnation())
                .isEqualTo(by.latest("orders").incarnation())
                .isNotEqualTo(before.incarnation());
    }
}
