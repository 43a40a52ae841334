package io.rollcall.eureka;

import static java.util.concurrent.CompletableFuture.supplyAsync;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.rollcall.mock.instance.RegistrationRequest;
import io.rollcall.model.ServiceInstance;
import io.rollcall.registry.RegistryException;
import io.rollcall.registry.ServiceView;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests first lookups while the server's cached registry still shows a replaced instance. */
class EurekaFirstLookupTest extends EurekaListsFixture {
    @AutoClose("shutdownNow")
    private final ExecutorService threads = Executors.newCachedThreadPool();

    @BeforeEach
    void replaceInstanceBehindCache() {
        register("orders", "old");
        proxy.cache(ALL_APPS);
        proxy.cache(DELTA);
        registry.deregister("orders", "old");
        register("orders", "new");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void keepsFirstListWhileCopyLags(boolean failsOver) {
        ServiceView firstView = lists.fetch("orders", null);
        EurekaLists endpoint = failsOver ? newEndpoint() : lists;

        assertThat(new ManualWatch(endpoint, "orders").views())
                .singleElement()
                .matches(view -> !view.differsFrom(firstView));
        assertThat(ids(endpoint.fetch("orders", firstView))).containsExactly("new");
    }

    @Test
    void keepsNewAddressIfCopyHasSameId() {
        registry.deregister("orders", "new");
        registry.register(
                RegistrationRequest.of("orders", "old.test", 9090).id("old").build());
        lists.fetch("orders", null);

        assertThat(new ManualWatch(lists, "orders").latest("orders").instances())
                .map(ServiceInstance::port)
                .containsExactly(9090);
    }

    @Test
    void prefersFirstLookupToConcurrentPollThatLags() {
        ManualWatch watch = new ManualWatch(lists, "orders");
        proxy.beforeNextResponse(ORDERS, watch::poll);

        ServiceView firstView = lists.fetch("orders", null);

        assertThat(ids(firstView)).containsExactly("new");
        assertThat(firstView.supersedes(watch.latest("orders"))).isTrue();
    }

    @Test
    void waitsForFirstLookupIfDownloadOvertakesIt() {
        CompletableFuture<Void> lookupRelease = startBlockedLookup();
        CompletableFuture<ManualWatch> watch = supplyAsync(() -> new ManualWatch(lists, "orders"), threads);
        await().during(Duration.ofMillis(100))
                .until(() -> lists.findStoredView("orders").isPresent());

        lookupRelease.complete(null);

        assertThat(watch.join().views()).map(EurekaListsFixture::ids).containsExactly(List.of("new"));
    }

    /** Otherwise callers would use the fallback registry, although Eureka works. */
    @Test
    void publishesCopyIfFirstLookupIsSlow() {
        CompletableFuture<Void> lookupRelease = startBlockedLookup();
        CompletableFuture<ManualWatch> watch = supplyAsync(() -> new ManualWatch(lists, "orders"), threads);

        await().until(() -> {
            clocks.advanceSeconds(1);
            return watch.isDone();
        });
        lookupRelease.complete(null);

        assertThat(watch.join().views()).map(EurekaListsFixture::ids).containsExactly(List.of("old"));
    }

    @Test
    void ignoresFirstLookupOfUnwatchedService() {
        CompletableFuture<Void> lookupRelease = startBlockedLookup();

        CompletableFuture<ManualWatch> watch = supplyAsync(() -> new ManualWatch(lists, "users"), threads);

        await().until(watch::isDone);
        lookupRelease.complete(null);
        assertThat(watch.join().views()).map(ServiceView::service).containsExactly("users");
    }

    /** Starts a first lookup of orders. The proxy responds when the returned future is completed. */
    private CompletableFuture<Void> startBlockedLookup() {
        CompletableFuture<Void> release = new CompletableFuture<>();
        proxy.beforeNextResponse(ORDERS, release::join);
        threads.execute(new FutureTask<>(() -> lists.fetch("orders", null)));
        await().until(() -> proxy.count(ORDERS) == 1);
        return release;
    }

    @Test
    void publishesCopyIfFirstLookupHasFailed() {
        proxy.reject(ORDERS, 503);
        assertThatThrownBy(() -> lists.fetch("orders", null)).isInstanceOf(RegistryException.class);

        assertThat(ids(new ManualWatch(lists, "orders").latest("orders"))).containsExactly("old");
    }

    @Test
    void publishesRemovalWhileCopyLags() {
        register("users", "u");
        lists.fetch("users", null);
        ManualWatch watch = new ManualWatch(lists, "users");

        registry.deregister("users", "u");
        watch.poll();
        watch.poll();

        assertThat(ids(watch.latest("users"))).isEmpty();
        assertThat(proxy.count("/apps/USERS")).isEqualTo(3);
    }

    @Test
    void stopsExtraRequestsAfter35Seconds() {
        lists.fetch("orders", null);
        clocks.advanceSeconds(34);
        ManualWatch watch = new ManualWatch(lists, "orders");

        clocks.advanceSeconds(1);
        watch.poll();

        assertThat(proxy.count(ORDERS)).isEqualTo(2);
        assertThat(ids(watch.latest("orders"))).containsExactly("old");
    }

    @Test
    void keepsWatchingIfExtraRequestIsRejected() {
        lists.fetch("orders", null);
        proxy.reject(ORDERS, 503);

        ManualWatch watch = new ManualWatch(lists, "orders", "users");

        assertThat(watch.views()).map(ServiceView::service).containsExactly("users");
        assertThat(watch.failures()).hasSize(1);
    }

    @Test
    void reportsTrueAgeOfCopy() {
        assertThat(lists.findStoredView("orders")).isEmpty();
        lists.services();
        clocks.advanceSeconds(600);

        assertThat(lists.findStoredView("orders").orElseThrow().age().toMinutes())
                .isEqualTo(10);
    }
}
