package io.rollcall.nacos;

import static io.rollcall.testing.process.TestTimeouts.AWAIT_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.rollcall.registry.BackendContext;
import io.rollcall.registry.RegistryBackend;
import io.rollcall.registry.RegistryException;
import io.rollcall.registry.RegistryScope;
import io.rollcall.registry.ServiceView;
import io.rollcall.registry.test.RecordingListener;
import io.rollcall.time.TimeSource;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.Collections;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests how a watch handles single rejected or late responses. {@link NacosPushTest} uses real servers. */
class NacosWatchTest {

    private final BackendContext context =
            BackendContext.of(TimeSource.system(), AWAIT_TIMEOUT).withScope(new RegistryScope());
    private final RecordingListener listener = new RecordingListener();
    private final CompletableFuture<Boolean> release = new CompletableFuture<>();
    private final ScriptedNode node;
    private final RegistryBackend backend;

    NacosWatchTest() throws IOException {
        node = new ScriptedNode();
        backend = connect(node.uri("poll=1s"));
    }

    private RegistryBackend connect(URI uri) {
        return new NacosRegistryProvider().create(uri, context);
    }

    @AfterEach
    void close() {
        release.complete(true);
        backend.close();
        node.close();
    }

    private ServiceView awaitInstances(int count) {
        return listener.awaitView(view -> view.instances().size() == count);
    }

    /** Returns the view from the subscription, which has one instance more than the lists over HTTP. */
    private ServiceView subscribeToOrders() {
        node.subscriptionResponse = service -> ScriptedNode.formatList(service, 3);
        backend.watch(Set.of("orders"), listener);
        return awaitInstances(3);
    }

    @Test
    void deliversPushWhileConcurrentSubscriptionsWait() throws IOException {
        Set<String> services = IntStream.range(0, 70).mapToObj(i -> "s" + i).collect(Collectors.toSet());
        node.subscriptionResponse = service -> {
            release.join();
            return ScriptedNode.formatList(service, 3);
        };
        backend.watch(services, listener);
        await().until(() -> node.subscriptions.size() >= 64);

        node.pushList("s0", 1);

        ServiceView pushedView = awaitInstances(1);
        assertThat(node.subscriptions).hasSize(64);
        release.complete(true);
        await().untilAsserted(() -> assertThat(listener.views())
                .filteredOn(view -> view.instances().size() == 3)
                .hasSameSizeAs(services));
        ServiceView lateView = listener.awaitView(
                view -> view.service().equals("s0") && view.instances().size() == 3);
        assertThat(lateView.supersedes(pushedView)).isFalse();
    }

    @Test
    void pollsAndReopensOnlyStreamAfterErrorInPush() throws IOException {
        OnceFailingListener failingListener = new OnceFailingListener(1);
        node.subscriptionResponse = service -> ScriptedNode.formatList(service, 2 + node.streams.get());
        backend.watch(Set.of("orders"), failingListener);
        failingListener.awaitInstances(3);
        node.beforeStreamOpens = release::join;

        node.pushList("orders", 1);

        await().until(() -> node.streams.get() == 2);
        node.httpInstanceCount = 1;
        failingListener.awaitInstances(1);
        release.complete(true);
        failingListener.awaitInstances(4);
        assertThat(failingListener.ends()).isZero();
    }

    @Test
    void repeatsSubscriptionAfterErrorInItsResponse() {
        OnceFailingListener failingListener = new OnceFailingListener(3);
        node.subscriptionResponse = service -> ScriptedNode.formatList(service, 3);

        backend.watch(Set.of("orders"), failingListener);

        failingListener.awaitInstances(3);
        assertThat(node.streams).hasValue(1);
        assertThat(failingListener.ends()).isZero();
    }

    @Test
    void retriesOnlyRejectedSubscription() {
        node.subscriptionResponse =
                service -> service.equals("users") && Collections.frequency(node.subscriptions, service) == 1
                        ? "{\"errorCode\": 503, \"message\": \"Tps Flow restricted\"}"
                        : ScriptedNode.formatList(service, 3);

        backend.watch(Set.of("orders", "users"), listener);

        listener.awaitView(
                view -> view.service().equals("users") && view.instances().size() == 3);
        assertThat(node.subscriptions).containsExactlyInAnyOrder("orders", "users", "users");
        assertThat(listener.failures())
                .singleElement()
                .asString()
                .startsWith("users: ")
                .contains("503");
        assertThat(listener.ends()).isZero();
    }

    @Test
    void infersNoRestartFromFailedFetchWhileSubscribed() throws IOException {
        ServiceView firstView = subscribeToOrders();
        node.httpStatus = number -> 503;
        assertThatThrownBy(() -> backend.fetch("orders", firstView)).isInstanceOf(RegistryException.class);

        node.pushList("orders", 1);

        assertThat(awaitInstances(1).incarnation()).isEqualTo(firstView.incarnation());
    }

    @Test
    void suspectsOnlyFailingPeerOfRestartWhileSubscribed() throws IOException {
        ServiceView firstView = subscribeToOrders();
        try (ScriptedNode peer = new ScriptedNode();
                RegistryBackend peerBackend = connect(peer.uri("poll=1s"))) {
            peer.httpStatus = number -> number == 1 ? 503 : 200;
            peer.httpInstanceCount = 0;
            assertThatThrownBy(() -> peerBackend.fetch("orders", firstView)).isInstanceOf(RegistryException.class);

            node.pushList("orders", 1);

            assertThat(awaitInstances(1).incarnation()).isEqualTo(firstView.incarnation());
            ServiceView emptyView = peerBackend.fetch("orders", firstView).orElseThrow();
            assertThat(emptyView.incarnation()).isNotEqualTo(firstView.incarnation());
            // The watch then replaces its outdated view.
            listener.awaitView(view ->
                    view.revision() > emptyView.revision() && view.instances().size() == 3);
        }
    }

    @Test
    void endsWithoutSubscribingIfNodeRejectsHttp() {
        node.httpStatus = number -> {
            node.awaitStream();
            return 503;
        };

        backend.watch(Set.of("orders"), listener);

        assertThat(listener.awaitEnd()).hasMessageContaining("503");
        assertThat(node.subscriptions).isEmpty();
        assertThat(listener.keepAlives()).isZero();
    }

    @Test
    void opensStreamToFailingNodeOnlyAfterHttpResponse() {
        node.httpStatus = number -> 503;
        assertThatThrownBy(() -> backend.fetch("orders", null)).isInstanceOf(RegistryException.class);
        node.httpStatus = number -> release.join() ? 200 : 503;

        backend.watch(Set.of("orders"), listener);

        await().during(Duration.ofSeconds(1))
                .failFast(() -> node.streams.get() > 0)
                .until(() -> node.httpRequests.get() == 2);
        release.complete(true);
        await().until(() -> node.subscriptions.contains("orders"));
    }

    @Test
    void subscribesIfFetchesAreRateLimitedWhileStreamOpens() {
        node.beforeStreamOpens = release::join;
        node.httpStatus = number -> number == 2 || number == 3 ? 503 : 200;
        backend.watch(Set.of("a", "b", "c", "d"), listener);
        await().until(() -> node.httpRequests.get() > 3 || listener.ends() > 0);

        release.complete(true);

        assertThat(listener.ends()).isZero();
        await().until(() -> Set.copyOf(node.subscriptions).size() == 4);
    }

    @Test
    void endsAtNextPollIfNodeFailsWhileStreamOpens() {
        node.beforeStreamOpens = release::join;
        node.httpStatus = number -> number == 1 ? 200 : 503;

        backend.watch(Set.of("a", "b", "c", "d"), listener);

        assertThat(listener.awaitEnd()).hasMessageContaining("503");
        assertThat(node.httpRequests).hasValueLessThanOrEqualTo(4);
    }

    @Test
    void keepsPollingUntilTwoConsecutiveFetchesFail() {
        node.httpStatus = number -> number == 1 || number == 3 ? 200 : 503;
        try (RegistryBackend pollingBackend = connect(node.uri("push=false"))) {
            pollingBackend.watch(Set.of("a", "b", "c", "d", "e", "f"), listener);

            assertThat(listener.awaitEnd()).hasMessageContaining("503");
            assertThat(listener.views()).hasSize(2);
            assertThat(node.httpRequests).hasValue(5);
        }
    }

    @Test
    void listsServicesOverOpenStreamIfHttpIsDenied() {
        subscribeToOrders();
        node.httpStatus = number -> 403;

        assertThat(backend.services()).containsExactly("orders", "users");
        assertThat(node.streams).hasValue(1);
    }

    @Test
    void failsToListServicesIfGrpcIsDeniedToo() {
        node.httpStatus = number -> 403;
        assertThat(backend.services()).containsExactly("orders", "users");

        node.serviceListResponse = "{\"errorCode\": 403}";

        assertThatThrownBy(backend::services).hasMessageContaining("Check the user and password");
    }
}
