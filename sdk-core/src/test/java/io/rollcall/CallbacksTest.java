package io.rollcall;

import static io.rollcall.testing.process.TestTimeouts.AWAIT_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.rollcall.event.InstrumentationListener;
import io.rollcall.event.RollcallListener;
import io.rollcall.event.ServiceWatchedEvent;
import io.rollcall.loadbalancer.policy.ServicePolicy;
import io.rollcall.loadbalancer.strategy.Candidate;
import io.rollcall.loadbalancer.strategy.Candidates;
import io.rollcall.loadbalancer.strategy.Picker;
import io.rollcall.loadbalancer.strategy.Strategies;
import io.rollcall.loadbalancer.strategy.Strategy;
import io.rollcall.mock.MockRegistry;
import io.rollcall.model.InstanceStatus;
import io.rollcall.model.RequestContext;
import io.rollcall.model.ServiceInstance;
import io.rollcall.registration.Registration;
import io.rollcall.registration.Registration.State;
import io.rollcall.registry.RegistryException;
import io.rollcall.testing.LongTimeouts;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests what application callbacks may do when the SDK invokes them. */
class CallbacksTest {

    private final MockRegistry registry = MockRegistry.start();
    private final CountDownLatch testFinished = new CountDownLatch(1);
    private final CompletableFuture<Rollcall> rollcallFuture = new CompletableFuture<>();
    private final List<Rollcall> clients = new ArrayList<>();

    @AfterEach
    void tearDown() {
        testFinished.countDown();
        clients.forEach(Rollcall::close);
        registry.close();
    }

    @Test
    void hangingStagesDelayNoHeartbeat() {
        Rollcall rollcall = connect(new RollcallListener() {});
        CountDownLatch callbacksBlocked = new CountDownLatch(2);
        for (int port = 1; port <= 4; port++) {
            registerWithHangingStage(rollcall, port, callbacksBlocked);
        }
        await().until(() -> callbacksBlocked.getCount() == 0);

        rollcall.register(instance("users", 1)).awaitUp(AWAIT_TIMEOUT);
    }

    @ParameterizedTest
    @ValueSource(strings = {"compile", "tick"})
    void hangingStrategyDoesNotStopTimerOfHeartbeats(String hangingMethod) {
        Rollcall rollcall = connect(new RollcallListener() {});
        DiscoveredService users = rollcall.service("users");
        registry.add("users", "http://127.0.0.1:1");
        users.awaitInstances(1, AWAIT_TIMEOUT);
        users.select(RequestContext.empty()); // A call in flight keeps the sweep visiting the service.
        CountDownLatch strategyBlocked = new CountDownLatch(1);
        users.setPolicy(ServicePolicy.builder()
                .strategy(new HangingStrategy(hangingMethod, () -> hang(strategyBlocked)))
                .build());

        rollcall.register(instance("users", 2));
        await().until(() -> strategyBlocked.getCount() == 0);

        // The timer runs its tasks in order, so a sweep is due before this task.
        Future<?> timerTask = rollcall.threads.scheduler().schedule(() -> {}, 300, TimeUnit.MILLISECONDS);
        assertThat(timerTask).succeedsWithin(Duration.ofSeconds(25));
    }

    private record HangingStrategy(String hangingMethod, Runnable hang) implements Strategy {
        @Override
        public String name() {
            return "hanging";
        }

        @Override
        public Picker compile(Candidates candidates) {
            if (hangingMethod.equals("compile") && candidates.size() == 2) {
                hang.run();
            }
            return Strategies.random().compile(candidates);
        }

        @Override
        public void tick(Candidate candidate, long nowNanos) {
            if (hangingMethod.equals("tick") && candidate.instance().port() == 2) {
                hang.run();
            }
        }
    }

    @Test
    void completesStagesOnCloseAlthoughAllCallbackThreadsHang() {
        Rollcall rollcall = connect(new RollcallListener() {});
        CountDownLatch callbacksBlocked = new CountDownLatch(2);
        for (int port = 1; port <= 2; port++) {
            registerWithHangingStage(rollcall, port, callbacksBlocked);
        }
        await().until(() -> callbacksBlocked.getCount() == 0);

        CompletionStage<State> closeFuture =
                rollcall.register(instance("users", 1)).closeAsync();
        rollcall.close();

        assertThat(closeFuture).succeedsWithin(AWAIT_TIMEOUT).isEqualTo(State.CLOSED);
    }

    @Test
    void listenerMaySubscribeToEachWatchedService() throws InterruptedException {
        CountDownLatch changed = new CountDownLatch(1);
        Rollcall rollcall = connect(
                watchListener((client, service) -> client.service(service).onChange(change -> changed.countDown())));

        rollcall.service("users").awaitInstances(0, AWAIT_TIMEOUT);
        rollcall.register(instance("users", 1));

        assertThat(changed.await(AWAIT_TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isTrue();
    }

    @Test
    void listenersWatchingEachOthersServicesDoNotDeadlock() {
        CyclicBarrier barrier = new CyclicBarrier(2);
        Rollcall rollcall = connect(watchListener((client, service) -> {
            await().until(() -> barrier.await() >= 0);
            client.service(service.equals("users") ? "orders" : "users");
        }));

        CompletableFuture<DiscoveredService> users = runOnNewThread(() -> rollcall.service("users"));
        CompletableFuture<DiscoveredService> orders = runOnNewThread(() -> rollcall.service("orders"));

        assertThat(users).succeedsWithin(AWAIT_TIMEOUT);
        assertThat(orders).succeedsWithin(AWAIT_TIMEOUT);
    }

    @Test
    void watchesServiceOnceForConcurrentCallers() {
        List<String> watchedServices = Collections.synchronizedList(new ArrayList<>());
        Rollcall rollcall = connect(watchListener((client, service) -> watchedServices.add(service)));

        CompletableFuture.allOf(IntStream.range(0, 16)
                        .mapToObj(i -> runOnNewThread(() -> rollcall.service("users")))
                        .toArray(CompletableFuture<?>[]::new))
                .join();

        assertThat(watchedServices).containsExactly("users");
    }

    @Test
    void acceptsUnboundedTimeouts() {
        Duration unboundedTimeout = ChronoUnit.FOREVER.getDuration();
        Rollcall rollcall = connect(new RollcallListener() {});

        rollcall.register(instance("users", 1)).awaitUp(unboundedTimeout);

        assertThat(rollcall.service("users").awaitInstances(1, unboundedTimeout).instances())
                .hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void failsInsteadOfBlockingAfterClose(boolean afterFailedLookup) {
        Rollcall rollcall = connect(new RollcallListener() {});
        registry.stop();
        DiscoveredService users = rollcall.service("users");
        if (afterFailedLookup) {
            assertThatThrownBy(users::choose).isInstanceOf(RegistryException.class);
        }

        rollcall.close();

        assertThat(users.ready())
                .failsWithin(AWAIT_TIMEOUT)
                .withThrowableThat()
                .withCauseInstanceOf(RegistryException.class)
                .withMessageContaining("closed");
        assertThatThrownBy(users::choose)
                .isInstanceOf(RegistryException.class)
                .hasMessageContaining("closed")
                .hasMessageNotContaining("an earlier lookup");
    }

    @Test
    void failsStagesWithOriginalRegistryException() {
        Rollcall rollcall = connect(new RollcallListener() {});
        registry.stop();

        assertThat(rollcall.service("users").ready().handle((snapshot, failure) -> failure))
                .succeedsWithin(AWAIT_TIMEOUT)
                .isInstanceOf(RegistryException.class);
    }

    private static <T> CompletableFuture<T> runOnNewThread(Supplier<T> task) {
        return CompletableFuture.supplyAsync(task, run -> new Thread(run).start());
    }

    /** Adds the action before the instance is up, because a completed stage would run it on the test's thread. */
    private void registerWithHangingStage(Rollcall rollcall, int port, CountDownLatch callbacksBlocked) {
        Registration registration = rollcall.register(instance("orders", port).toBuilder()
                .status(InstanceStatus.STARTING)
                .build());
        registration.whenUp().thenRun(() -> hang(callbacksBlocked));
        registration.setStatus(InstanceStatus.UP);
    }

    private void hang(CountDownLatch callbacksBlocked) {
        callbacksBlocked.countDown();
        await().atMost(AWAIT_TIMEOUT.multipliedBy(2)).until(() -> testFinished.getCount() == 0);
    }

    private RollcallListener watchListener(BiConsumer<Rollcall, String> action) {
        return new InstrumentationListener() {
            @Override
            public void onServiceWatched(ServiceWatchedEvent event) {
                action.accept(rollcallFuture.join(), event.service());
            }
        };
    }

    private Rollcall connect(RollcallListener listener) {
        Rollcall rollcall = LongTimeouts.builder(registry.uri())
                .drainDelay(Duration.ZERO)
                .listener(listener)
                .build();
        clients.add(rollcall);
        rollcallFuture.complete(rollcall);
        return rollcall;
    }

    private static ServiceInstance instance(String service, int port) {
        return ServiceInstance.named(service).host("127.0.0.1").port(port).build();
    }
}
