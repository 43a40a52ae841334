package io.rollcall.kubernetes;

import static io.rollcall.testing.process.TestTimeouts.AWAIT_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import io.rollcall.model.ServiceInstance;
import io.rollcall.registry.BackendContext;
import io.rollcall.registry.RegistryException;
import io.rollcall.registry.RegistryScope;
import io.rollcall.registry.ServiceView;
import io.rollcall.registry.internal.http.ThrottledException;
import io.rollcall.registry.test.RecordingListener;
import io.rollcall.time.TimeSource;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests an API server that is overloaded, has lost etcd, or fails to push a change. */
class KubernetesRecoveryTest {

    @AutoClose
    private final FakeApiServer server = FakeApiServer.start();

    @AutoClose
    private final KubernetesRegistry backend = connect(AWAIT_TIMEOUT);

    private final RecordingListener listener = new RecordingListener();

    private KubernetesRegistry connect(Duration requestTimeout) {
        return connect(BackendContext.of(TimeSource.system(), requestTimeout));
    }

    private KubernetesRegistry connect(BackendContext context) {
        return connect(context, Duration.ofMinutes(10));
    }

    private KubernetesRegistry connect(BackendContext context, Duration streamTimeout) {
        ServiceAccount account = new ServiceAccount(Map.of(), Path.of("none"));
        return new KubernetesRegistry(Cluster.of(KubernetesUrl.of(server.uri("")), account, context), streamTimeout);
    }

    private void awaitStreams(int count) {
        await().until(() -> server.requests("watch").size() >= count);
    }

    private ServiceView awaitHosts(String... hosts) {
        return listener.awaitView(view ->
                view.instances().stream().map(ServiceInstance::host).toList().equals(List.of(hosts)));
    }

    @BeforeEach
    void publishOrders() {
        server.put(Slice.ready("orders", "a", "10.0.0.1"));
    }

    @Test
    void listsAgainIfFetchFindsMissedChange() {
        server.setStreamMode(FakeApiServer.StreamMode.WITHOUT_EVENTS);
        backend.watch(Set.of("orders"), listener);
        ServiceView watchedView = awaitHosts("10.0.0.1");
        awaitStreams(2);
        server.store().delete("orders-a");

        backend.fetch("orders", watchedView);
        awaitStreams(4);
        server.setStreamMode(FakeApiServer.StreamMode.NORMAL);
        server.put(Slice.ready("orders", "b", "10.0.0.2"));

        awaitHosts("10.0.0.2");
        assertThat(listener.ends()).isZero();
    }

    /** A fetch can overtake the watch of an overloaded server, which then also rejects the new lists. */
    @ParameterizedTest
    @CsvSource({"429", "500"})
    void resumesStreamsIfListsFailAfterMissedChange(int status) {
        server.setStreamMode(FakeApiServer.StreamMode.WITHOUT_EVENTS);
        backend.watch(Set.of("orders"), listener);
        ServiceView watchedView = awaitHosts("10.0.0.1");
        awaitStreams(2);
        server.put(Slice.ready("orders", "a", "10.0.0.2"));

        server.rejectListsAfter(2, status);
        backend.fetch("orders", watchedView);
        awaitStreams(4);
        server.setStreamMode(FakeApiServer.StreamMode.NORMAL);
        server.put(Slice.ready("orders", "a", "10.0.0.2"));
        server.put(Slice.ready("orders", "a", "10.0.0.3"));

        awaitHosts("10.0.0.3");
        assertThat(listener.ends()).isZero();
    }

    @Test
    void retriesRejectedListWhenStreamEnds() {
        server.setStreamMode(FakeApiServer.StreamMode.WITHOUT_EVENTS);
        try (KubernetesRegistry shortStreamBackend =
                connect(BackendContext.of(TimeSource.system(), AWAIT_TIMEOUT), Duration.ofSeconds(2))) {
            shortStreamBackend.watch(Set.of("orders"), listener);
            ServiceView watchedView = awaitHosts("10.0.0.1");
            awaitStreams(2);
            server.put(Slice.ready("orders", "a", "10.0.0.2"));

            server.rejectListsAfter(2, 429);
            shortStreamBackend.fetch("orders", watchedView);
            await().until(() -> server.requests("list").size() >= 6);
            int streamCount = server.requests("watch").size();
            server.reject("list", 0);

            awaitHosts("10.0.0.2");
            assertThat(server.requests("watch"))
                    .as("far fewer than the empty streams after which a watch lists anyway")
                    .hasSizeLessThan(streamCount + 10);
        }
    }

    @Test
    void keepsStreamsIfFetchFindsPushedChange() {
        backend.watch(Set.of("orders"), listener);
        ServiceView firstView = awaitHosts("10.0.0.1");
        server.put(Slice.ready("orders", "a", "10.0.0.2"));
        awaitHosts("10.0.0.2");

        assertThat(backend.fetch("orders", firstView)).isPresent();
        server.put(Slice.ready("orders", "a", "10.0.0.3"));
        awaitHosts("10.0.0.3");

        assertThat(server.requests("list"))
                .as("two for the watch, and two for the fetch")
                .hasSize(4);
    }

    @ParameterizedTest
    @CsvSource({"429", "503"})
    @Tag("extended")
    void resumesStreamFromItsVersionAfterRejection(int status) {
        server.reject("watch", status);
        backend.watch(Set.of("orders"), listener);
        listener.awaitKeepAlives(4); // Each stream has received a list and a rejection.

        server.put(Slice.ready("orders", "a", "10.0.0.2"));
        server.reject("watch", 0);

        awaitHosts("10.0.0.2");
        assertThat(server.requests("list")).hasSize(2);
        assertThat(listener.ends()).isZero();
    }

    @Test
    void endsWatchIfFirstListGets429() {
        server.reject("list", 429);
        backend.watch(Set.of("orders"), listener);

        assertThat(listener.awaitEnd())
                .cause()
                .isInstanceOfSatisfying(
                        ThrottledException.class,
                        cause -> assertThat(cause.retryDelay()).hasSeconds(2));
        assertThat(server.requests("list")).doesNotHaveDuplicates();
    }

    @Test
    @Tag("slow")
    void endsWatchIfStreamsKeepGetting429() {
        server.reject("watch", 429);
        backend.watch(Set.of("orders"), listener);

        assertThat(listener.awaitEnd()).hasMessageContaining("status 429");
        assertThat(server.requests("watch")).hasSizeBetween(9, 18);
    }

    @ParameterizedTest
    @CsvSource({"3, 3", "3600, 8", "0, 1", "-1, 1", "'', 1", "tomorrow, 1"})
    void limitsRetryAfter(String header, int seconds) {
        assertThat(new ThrottledException(429, header).retryDelay()).hasSeconds(seconds);
    }

    @Test
    @Tag("extended")
    void usesServerCacheOnlyAfterOtherEndpointsHaveFailed() {
        BackendContext context =
                BackendContext.of(TimeSource.system(), Duration.ofSeconds(1)).withScope(new RegistryScope());
        server.setEtcdReachable(false);
        try (KubernetesRegistry firstEndpoint = connect(context);
                KubernetesRegistry lastEndpoint = connect(context)) {
            assertThatThrownBy(() -> firstEndpoint.fetch("orders", null)).isInstanceOf(RegistryException.class);

            await().ignoreExceptions()
                    .until(() -> lastEndpoint.fetch("orders", null).isPresent());
        }
    }

    @Test
    void leavesFrozenServerAfterOneTimeout() {
        BackendContext context =
                BackendContext.of(TimeSource.system(), Duration.ofMinutes(10)).withScope(new RegistryScope());
        server.reject("list", 504); // This status counts as a timeout.
        server.freezeCache();
        try (KubernetesRegistry firstEndpoint = connect(context);
                KubernetesRegistry lastEndpoint = connect(context)) {
            assertTimeoutPreemptively(
                    AWAIT_TIMEOUT,
                    () -> assertThatThrownBy(() -> firstEndpoint.fetch("orders", null))
                            .isInstanceOf(RegistryException.class));

            assertThat(server.requests("list"))
                    .as("the fetch does not wait for the first cached list, and so requests no second list")
                    .hasSizeLessThanOrEqualTo(2);
        }
    }

    @Test
    void skipsTimeoutOfFurtherFirstFetchesUntilEtcdReturns() {
        ServiceView consistentView = backend.fetch("orders", null).orElseThrow();
        server.reportEtcdTimeout(true);
        backend.fetch("orders", null);
        int requestCount = server.requests("list").size();

        backend.fetch("users", null);
        assertThat(server.requests("list")).hasSize(requestCount + 2);

        server.reportEtcdTimeout(false);
        backend.fetch("orders", consistentView);
        ServiceView firstView = backend.fetch("payments", null).orElseThrow();
        assertThat(firstView.revision()).isPositive();
    }

    @Test
    void stopsReadingServerCacheOnceWatchHasListed() {
        server.reportEtcdTimeout(true);
        backend.fetch("orders", null);
        server.reportEtcdTimeout(false);
        backend.watch(Set.of("orders"), listener);
        awaitHosts("10.0.0.1");

        assertThat(backend.fetch("users", null).orElseThrow().revision()).isPositive();
    }

    @Test
    @Tag("extended")
    void readsServerCacheOnlyWithoutConsistentView() {
        ServiceView consistentView = backend.fetch("orders", null).orElseThrow();
        server.setEtcdReachable(false);
        try (KubernetesRegistry shortTimeoutBackend = connect(Duration.ofSeconds(1))) {
            ServiceView cachedView = shortTimeoutBackend.fetch("orders", null).orElseThrow();

            assertThat(cachedView.instances()).isEqualTo(consistentView.instances());
            assertThat(consistentView.supersedes(cachedView)).isTrue();
            assertThat(shortTimeoutBackend.fetch("orders", cachedView)).contains(cachedView);
            assertThatThrownBy(() -> shortTimeoutBackend.fetch("orders", consistentView))
                    .isInstanceOf(RegistryException.class);

            server.setEtcdReachable(true);
            assertThat(backend.fetch("orders", cachedView))
                    .as("an equal list still replaces the cached list")
                    .isPresent();
        }
    }

    @ParameterizedTest
    @CsvSource({"modified", "added", "deleted", "canary"})
    void batchCheckFindsMissedChangeWithoutReadingEndpoints(String change) {
        server.put(Slice.ready("orders", "b", "10.0.0.2"), Slice.ready("users", "a", "10.0.1.1"));
        server.setStreamMode(FakeApiServer.StreamMode.WITHOUT_EVENTS);
        backend.watch(Set.of("orders", "users"), listener);
        List<ServiceView> views = List.of(awaitHosts("10.0.0.1", "10.0.0.2"), awaitHosts("10.0.1.1"));
        int initialLists = server.fullLists();
        assertThat(backend.findUnchanged(views)).containsOnly("orders", "users");

        switch (change) {
            case "modified" -> server.put(Slice.ready("orders", "b", "10.0.0.3"));
            case "added" -> server.put(Slice.ready("orders", "c", "10.0.0.3"));
            case "deleted" -> server.store().delete("orders-b");
            default -> server.put(Slice.ready("canary", "a", "10.0.0.3").label("rollcall.io/service", "orders"));
        }

        assertThat(backend.findUnchanged(views)).containsOnly("users");
        assertThat(server.fullLists()).isEqualTo(initialLists);
    }
}
