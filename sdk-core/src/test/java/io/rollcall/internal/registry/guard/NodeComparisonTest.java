package io.rollcall.internal.registry.guard;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.internal.event.Listeners;
import io.rollcall.model.ServiceInstance;
import io.rollcall.random.Randomness;
import io.rollcall.registry.Capability;
import io.rollcall.registry.RegistryBackend;
import io.rollcall.registry.RegistryException;
import io.rollcall.registry.ServiceView;
import io.rollcall.registry.Watch;
import io.rollcall.registry.WatchListener;
import io.rollcall.registry.test.RecordingListener;
import io.rollcall.testing.VirtualScheduler;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class NodeComparisonTest {
    private final VirtualScheduler time = new VirtualScheduler();
    private final Node first = new Node();
    private final Node second = new Node();
    private final Node third = new Node();
    private final RecordingListener watch = new RecordingListener();
    private Executor executor = time;

    private GuardedRegistry connect(Node... nodes) {
        Randomness noShuffle = () -> -1L;
        GuardedRegistry registry = new GuardedRegistry(
                List.of(nodes),
                time,
                noShuffle,
                time::advance,
                new ReadRetry(null, null, noShuffle),
                new Listeners(List.of()));
        registry.enableNodeComparison(time, task -> executor.execute(task));
        first.listsUp = false;
        registry.watch(Set.of("orders"), watch);
        return registry;
    }

    /** Fault: A Nacos node is cut off from its peers, and responds with empty lists. */
    @Test
    void leavesNodeThatIsOutvotedTwice() {
        GuardedRegistry registry = connect(first, second, third);
        time.advance(Duration.ofSeconds(4));
        assertThat(watch.moves()).isZero();

        time.advance(Duration.ofSeconds(1));
        first.listener.onKeepAlive(); // The old watch runs until the new watch has connected.

        assertThat(watch.moves()).isOne();
        assertThat(registry.fetch("orders", null).orElseThrow().instances()).hasSize(1);
    }

    @Test
    void comparesNodesAfterThreadsRanOut() {
        executor = task -> {
            throw new OutOfMemoryError("unable to create native thread");
        };
        connect(first, second, third);
        time.advance(Duration.ofSeconds(3));
        executor = time;

        time.advance(Duration.ofSeconds(6));

        assertThat(watch.moves()).isOne();
    }

    @Test
    void staysIfOtherNodesLearnOfRemovalLater() {
        connect(first, second, third);
        time.advance(Duration.ofSeconds(2));

        second.listsUp = false;
        third.listsUp = false;

        assertWatchStays();
    }

    @Test
    void staysIfNodeCatchesUp() {
        connect(first, second, third);
        time.advance(Duration.ofSeconds(2));

        first.listsUp = true;

        assertWatchStays();
    }

    @Test
    void staysIfOnlyHalfOfNodesDisagree() {
        third.listsUp = false;
        connect(first, second, third, new Node());

        assertWatchStays();
    }

    @Test
    void sendsNoRequestWithTwoNodes() {
        connect(first, second);

        assertWatchStays();
        assertThat(second.requests).isZero();
    }

    @Test
    void emptyServiceCostsSixRequests() {
        second.listsUp = false;
        third.listsUp = false;
        GuardedRegistry registry = connect(first, second, third);
        assertWatchStays();

        registry.watch(Set.of("orders"), watch);

        assertWatchStays();
        assertThat(first.requests + second.requests + third.requests).isEqualTo(6);
    }

    @Test
    void asksHungNodeOncePerRound() {
        second.hangs = true;
        connect(first, second, third).watch(Set.of("orders", "users", "jobs"), watch);

        assertWatchStays();
        assertThat(second.requests).isEqualTo(6);
    }

    private void assertWatchStays() {
        time.advance(Duration.ofMinutes(5));
        assertThat(watch.moves()).isZero();
        assertThat(time.pending()).isZero();
    }

    private static final class Node implements RegistryBackend {
        boolean listsUp = true;
        boolean hangs;
        int requests;
        WatchListener listener = new NoOpListener();

        @Override
        public boolean respondsWhenCutOff() {
            return true;
        }

        @Override
        public boolean listsUpInstance(String service) {
            requests++;
            if (hangs) {
                throw new RegistryException(RegistryException.Kind.TIMEOUT, "no response");
            }
            return listsUp;
        }

        @Override
        public Optional<ServiceView> fetch(String service, @Nullable ServiceView cachedView) {
            ServiceInstance instance =
                    ServiceInstance.named(service).host("10.0.0.1").port(80).build();
            return Optional.of(ServiceView.builder(service)
                    .instances(listsUp ? List.of(instance) : List.of())
                    .build());
        }

        @Override
        public Watch watch(Set<String> services, WatchListener newListener) {
            listener = newListener;
            services.forEach(service -> fetch(service, null).ifPresent(listener::onChange));
            return () -> {};
        }

        @Override
        public Set<Capability> capabilities() {
            return Set.of();
        }

        @Override
        public List<String> services() {
            return List.of();
        }

        @Override
        public void close() {}
    }
}
