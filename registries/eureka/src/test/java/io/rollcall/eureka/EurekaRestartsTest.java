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
    private ServiceView initialView;

    @BeforeEach
    void watchServices() {
        register("users", "u");
        register("orders", "a", "b", "c");
        watch = new ManualWatch(lists, "users", "orders");
        initialView = watch.latest("orders");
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
        EurekaLists endpoint = failsOver ? newEndpoint() : lists;
        endpoint.services();
        failPoll();
        registry.restartEmpty();

        ServiceView fetchedView = endpoint.fetch("orders", initialView);

        assertThat(new ManualWatch(endpoint, "orders").latest("orders").incarnation())
                .isEqualTo(fetchedView.incarnation())
                .isNotEqualTo(initialView.incarnation());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void downloadsSoonAfterRepairIfRequestHasFailed(boolean failsOver) {
        EurekaLists endpoint = failsOver ? newEndpoint() : lists;
        endpoint.services();
        proxy.reject(DELTA, 404);
        endpoint.services();
        failPoll();
        registry.restartEmpty();

        assertRestartIsPublished(new ManualWatch(endpoint, "users", "orders"));
    }

    @Test
    void removalsInDeltaAreNoRestart() {
        List.of("a", "b", "c").forEach(id -> registry.deregister("orders", id));

        watch.poll();

        assertThat(ids(watch.latest("orders"))).isEmpty();
        assertThat(watch.latest("orders").incarnation()).isEqualTo(initialView.incarnation());
    }

    private void failPoll() {
        proxy.reject(DELTA, 503);
        assertThatThrownBy(watch::poll).isInstanceOf(RegistryException.class);
        proxy.heal();
    }

    private void assertRestartIsPublished(ManualWatch observer) {
        assertThat(ids(observer.latest("orders"))).doesNotContain("a");
        assertThat(observer.latest("users").incarnation())
                .isEqualTo(observer.latest("orders").incarnation())
                .isNotEqualTo(initialView.incarnation());
    }
}
