package io.rollcall;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.rollcall.event.InstrumentationListener;
import io.rollcall.event.RollcallListener;
import io.rollcall.event.ServiceWatchedEvent;
import io.rollcall.mock.MockRegistry;
import io.rollcall.model.ServiceInstance;
import io.rollcall.registration.Registration.State;
import io.rollcall.registry.RegistryException;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests what application callbacks may do when the SDK invokes them. */
class CallbacksTest {
    private static final Duration SOON = Duration.ofSeconds(60);

    private final MockRegistry registry = MockRegistry.start();
    private final CountDownLatch end = new CountDownLatch(1);
    private final CompletableFuture<Rollcall> listening = new CompletableFuture<>();
    private final List<Rollcall> open = new ArrayList<>();

    @AfterEach
    void end() {
        end.countDown();
        open.forEach(Rollcall::close);
        registry.close();
    }

    @Test
    @Tag("F11")
    void hangingStagesDelayNoHeartbeat() {
        Rollcall rollcall = connected(new RollcallListener() {});
        CountDownLatch hanging = new CountDownLatch(2);
        for (int port = 1; port <= 4; port++) {
            rollcall.register(instance("orders", port)).whenUp().thenRun(() -> hang(hanging));
        }
        await().atMost(SOON).until(() -> hanging.getCount() == 0);

        rollcall.register(instance("users", 1)).awaitUp(SOON);
    }

    @Test
    void completesStagesOnCloseAlthoughAllCallbackThreadsHang() {
        Rollcall rollcall = connected(new RollcallListener() {});
        CountDownLatch hanging = new CountDownLatch(2);
        for (int port = 1; port <= 2; port++) {
            rollcall.register(instance("orders", port)).whenUp().thenRun(() -> hang(hanging));
        }
        await().atMost(SOON).until(() -> hanging.getCount() == 0);

        CompletionStage<State> closed = rollcall.register(instance("users", 1)).closeAsync();
        rollcall.close();

        assertThat(closed).succeedsWithin(SOON).isEqualTo(State.CLOSED);
    }

    @Test
    void listenerMaySubscribeToEachWatchedService() throws InterruptedException {
        CountDownLatch changed = new CountDownLatch(1);
        Rollcall rollcall =
                connected(followed((own, service) -> own.service(service).onChange(change -> changed.countDown())));

        rollcall.service("users").awaitInstances(0, SOON);
        rollcall.register(instance("users", 1));

        assertThat(changed.await(SOON.toSeconds(), TimeUnit.SECONDS)).isTrue();
    }

    @Test
    void listenersWatchingEachOthersServicesDoNotDeadlock() {
        CyclicBarrier both = new CyclicBarrier(2);
        Rollcall rollcall = connected(followed((own, service) -> {
            await().atMost(SOON).until(() -> both.await() >= 0);
            own.service(service.equals("users") ? "orders" : "users");
        }));

        CompletableFuture<DiscoveredService> users = onItsThread(() -> rollcall.service("users"));
        CompletableFuture<DiscoveredService> orders = onItsThread(() -> rollcall.service("orders"));

        assertThat(users).succeedsWithin(SOON);
        assertThat(orders).succeedsWithin(SOON);
    }

    @Test
    void watchesServiceOnceForConcurrentCallers() {
        List<String> followed = Collections.synchronizedList(new ArrayList<>());
        Rollcall rollcall = connected(followed((own, service) -> followed.add(service)));

        CompletableFuture.allOf(IntStream.range(0, 16)
                        .mapToObj(i -> onItsThread(() -> rollcall.service("users")))
                        .toArray(CompletableFuture<?>[]::new))
                .join();

        assertThat(followed).containsExactly("users");
    }

    @Test
    void acceptsUnboundedTimeouts() {
        Duration endless = ChronoUnit.FOREVER.getDuration();
        Rollcall rollcall = connected(new RollcallListener() {});

        rollcall.register(instance("users", 1)).awaitUp(endless);

        assertThat(rollcall.service("users").awaitInstances(1, endless).instances())
                .hasSize(1);
    }

    @Test
    void failsInsteadOfBlockingAfterClose() {
        Rollcall rollcall = connected(new RollcallListener() {});
        registry.stop();
        DiscoveredService users = rollcall.service("users");

        rollcall.close();

        assertThat(users.ready())
                .failsWithin(SOON)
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
        Rollcall rollcall = connected(new RollcallListener() {});
        registry.stop();

        assertThat(rollcall.service("users").ready().handle((snapshot, failure) -> failure))
                .succeedsWithin(SOON)
                .isInstanceOf(RegistryException.class);
    }

    private static <T> CompletableFuture<T> onItsThread(Supplier<T> task) {
        return CompletableFuture.supplyAsync(task, run -> new Thread(run).start());
    }

    private void hang(CountDownLatch hanging) {
        hanging.countDown();
        await().atMost(SOON.multipliedBy(2)).until(() -> end.getCount() == 0);
    }

    private RollcallListener followed(BiConsumer<Rollcall, String> action) {
        return new InstrumentationListener() {
            @Override
            public void onServiceWatched(ServiceWatchedEvent event) {
                action.accept(listening.join(), event.service());
            }
        };
    }

    private Rollcall connected(RollcallListener listener) {
        Rollcall rollcall = Rollcall.builder()
                .registry(registry.uri().toString())
                .drainDelay(Duration.ZERO)
                .listener(listener)
                .build();
        open.add(rollcall);
        listening.complete(rollcall);
        return rollcall;
    }

    private static ServiceInstance instance(String service, int port) {
        return ServiceInstance.named(service).host("127.0.0.1").port(port).build();
    }
}
