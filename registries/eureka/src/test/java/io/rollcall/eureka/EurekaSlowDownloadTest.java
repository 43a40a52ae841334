package io.rollcall.eureka;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.registry.BackendContext;
import io.rollcall.registry.RegistryBackend;
import io.rollcall.registry.Watch;
import io.rollcall.registry.test.RecordingListener;
import java.time.Duration;
import java.util.Set;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests a server that responds quickly, except to the download of the whole registry. */
class EurekaSlowDownloadTest extends EurekaListsFixture {
    @AutoClose
    private final RegistryBackend backend = connect(Duration.ofMinutes(1));

    private final RecordingListener listener = new RecordingListener();

    private RegistryBackend connect(Duration requestTimeout) {
        BackendContext context = BackendContext.builder(clocks, requestTimeout)
                .maxRequestTimeout(Duration.ofMinutes(1))
                .build();
        return new EurekaRegistryProvider().create(proxy.uri(), context);
    }

    @BeforeEach
    void registerOrders() {
        register("orders", "a");
    }

    @Test
    void continuesDownloadIfWatchIsReplaced() {
        proxy.trickleDownloads();
        Watch firstWatch = backend.watch(Set.of("orders"), listener);
        listener.awaitKeepAlives(1);
        assertThat(ids(backend.fetch("orders", null).orElseThrow())).containsExactly("a");

        RecordingListener nextListener = new RecordingListener();
        backend.watch(Set.of("orders", "users"), nextListener);
        firstWatch.close();
        nextListener.awaitKeepAlives(1);
        proxy.heal();

        nextListener.awaitView(view -> ids(view).contains("a"));
        assertThat(proxy.count(ALL_APPS)).isOne();
    }

    @Test
    void listsServicesFromCopyDuringDownload() {
        backend.services();
        proxy.reject(DELTA, 403);
        proxy.trickleDownloads();

        assertThat(backend.services()).containsExactly("orders");
        assertThat(proxy.count(ALL_APPS)).isEqualTo(2);
    }

    @Test
    void countsRepairIntervalFromEndOfDownload() {
        ManualWatch watch = new ManualWatch(lists, "orders");
        proxy.reject(DELTA, 403);
        proxy.beforeNextResponse(ALL_APPS, () -> clocks.advanceSeconds(40));

        watch.poll();
        watch.poll();

        assertThat(proxy.count(ALL_APPS)).isEqualTo(2);
    }

    @Test
    @Tag("slow")
    void completesDownloadThatTakes45Seconds() {
        proxy.trickleDownloads();
        try (RegistryBackend defaultBackend = connect(Duration.ofSeconds(2))) {
            defaultBackend.watch(Set.of("orders"), listener);
            listener.awaitKeepAlives(45);
            proxy.heal();

            listener.awaitView(view -> ids(view).contains("a"));
        }
    }
}
