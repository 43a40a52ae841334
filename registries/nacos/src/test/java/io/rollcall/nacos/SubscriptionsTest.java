package io.rollcall.nacos;

import static io.rollcall.nacos.ScriptedNode.formatList;
import static io.rollcall.testing.process.TestTimeouts.AWAIT_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.params.provider.Arguments.argumentSet;

import io.rollcall.registry.BackendContext;
import io.rollcall.registry.RegistryBackend;
import io.rollcall.registry.SharedThreads;
import io.rollcall.registry.test.RecordingListener;
import io.rollcall.testing.VirtualScheduler;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests which lists a ping confirms, and when subscriptions are renewed. Each test starts with a confirmed list. */
class SubscriptionsTest {
    private static final Duration TTL = Duration.ofSeconds(20);
    private static final String HEALTHY_LIST = formatList("orders", 2);
    private static final String PROTECTED_LIST =
            HEALTHY_LIST.replace("\"hosts\"", "\"reachProtectionThreshold\": true, \"hosts\"");

    private final VirtualScheduler clock = new VirtualScheduler();
    /** The timer is separate from the clock, so that waiting for pings causes no renewal. */
    private final VirtualScheduler timer = new VirtualScheduler();

    private final ExecutorService pool = Executors.newCachedThreadPool();
    private final CompletableFuture<String> lateResponse = new CompletableFuture<>();
    private final Set<String> confirmedServices = ConcurrentHashMap.newKeySet();
    private final RecordingListener listener = new RecordingListener() {
        @Override
        public void onConfirmation(String service) {
            confirmedServices.add(service);
        }
    };

    private ScriptedNode node;
    private RegistryBackend backend;

    @BeforeEach
    void subscribe() throws IOException {
        node = new ScriptedNode();
        BackendContext context = BackendContext.builder(clock, AWAIT_TIMEOUT)
                .discoveryTtl(TTL)
                .threads(new SharedThreads(timer, pool))
                .build();
        backend = new NacosRegistryProvider().create(node.uri("poll=60m"), context);
        backend.watch(Set.of("orders", "users"), listener);
        awaitConfirmation();
        runTimerUntil(() -> confirmedServices.contains("users"));
    }

    @AfterEach
    void close() {
        lateResponse.complete(HEALTHY_LIST);
        backend.close();
        node.close();
        pool.shutdownNow();
    }

    static List<Arguments> doubtfulLists() {
        return List.of(
                argumentSet("unhealthy instance", HEALTHY_LIST.replaceFirst("true", "false")),
                argumentSet("threshold reached", PROTECTED_LIST),
                argumentSet("instance removed", formatList("orders", 1)));
    }

    @ParameterizedTest
    @MethodSource("doubtfulLists")
    void confirmsNoListThatFetchCouldContradict(String list) throws IOException {
        push(list);
        assertNoConfirmation();

        push(formatList("orders", 3));
        awaitConfirmation();
    }

    @Test
    void confirmsShrunkenListOnlyAfterFiveFetchesAgree() throws IOException {
        push(formatList("orders", 1));
        backend.fetch("orders", null);
        push(formatList("orders", 1));
        assertNoConfirmation();

        node.httpInstanceCount = 1;
        for (int i = 0; i < 4; i++) {
            backend.fetch("orders", null);
        }
        assertNoConfirmation();

        backend.fetch("orders", null);
        awaitConfirmation();
    }

    @Test
    void confirmsNoListWhileFetchOfOtherServiceFindsMoreInstances() throws IOException {
        push(formatList("users", 1));
        awaitConfirmation(); // A deployment of one service must not cause fetches of all services.

        backend.fetch("users", null);
        assertNoConfirmation();

        node.httpInstanceCount = 1; // Behind a load balancer, some fetches reach the node that is cut off.
        backend.fetch("users", null);
        assertNoConfirmation();

        push(formatList("users", 2));
        awaitConfirmation();
    }

    @Test
    void neverConfirmsEmptyList() throws IOException {
        push(formatList("orders", 0));
        node.httpInstanceCount = 0;
        backend.fetch("orders", null);

        assertNoConfirmation();
    }

    @Test
    void confirmsNothingIfPingIsRejected() {
        node.pingResponse = "{\"errorCode\": 503}";

        assertNoConfirmation();
    }

    @Test
    void renewsSubscriptionAfterAbout15Ttls() {
        node.subscriptionResponse = service -> formatList(service, 2 + countSubscriptions(service));
        for (int subscriptions = 1; subscriptions <= 2; subscriptions++) {
            clock.advance(TTL.multipliedBy(13));
            awaitConfirmation();
            assertThat(countSubscriptions("orders")).isEqualTo(subscriptions);

            clock.advance(TTL.multipliedBy(4));
            awaitConfirmation();
            assertThat(countSubscriptions("orders")).isEqualTo(subscriptions + 1);
        }
        listener.awaitView(view -> view.instances().size() == 5);
    }

    @Test
    void leavesListToFetchesWhileRenewalIsRejected() {
        node.subscriptionResponse = service -> "{\"errorCode\": 403}";
        clock.advance(TTL.multipliedBy(17));
        runTimerUntil(() -> countSubscriptions("orders") >= 3);
        assertNoConfirmation();

        node.subscriptionResponse = service -> HEALTHY_LIST;
        awaitConfirmation();
        assertThat(listener.failures()).isEmpty();
    }

    @Test
    void lateResponseDoesNotHideReachedThreshold() throws IOException {
        node.subscriptionResponse = service -> lateResponse.join();
        clock.advance(TTL.multipliedBy(17));
        runTimerUntil(() -> node.subscriptions.size() == 4);
        push(PROTECTED_LIST);
        int viewCount = listener.views().size();

        lateResponse.complete(HEALTHY_LIST);

        runTimerUntil(() -> listener.views().size() == viewCount + 2);
        assertNoConfirmation();
    }

    private int countSubscriptions(String service) {
        return Collections.frequency(node.subscriptions, service);
    }

    private void push(String list) throws IOException {
        int viewCount = listener.views().size();
        node.push(list);
        runTimerUntil(() -> listener.views().size() > viewCount);
    }

    private void awaitConfirmation() {
        awaitCompletePing();
        confirmedServices.clear();
        runTimerUntil(() -> confirmedServices.contains("orders"));
    }

    private void assertNoConfirmation() {
        awaitCompletePing();
        confirmedServices.clear();
        awaitCompletePing();
        assertThat(confirmedServices).doesNotContain("orders");
    }

    /** Waits for two pings, because the second shows that the client has handled the response to the first. */
    private void awaitCompletePing() {
        int pingCount = node.pings.get();
        runTimerUntil(() -> node.pings.get() >= pingCount + 2);
    }

    private void runTimerUntil(BooleanSupplier condition) {
        await().pollInterval(Duration.ofMillis(5)).until(() -> {
            timer.advance(Duration.ofSeconds(10));
            return condition.getAsBoolean();
        });
    }
}
