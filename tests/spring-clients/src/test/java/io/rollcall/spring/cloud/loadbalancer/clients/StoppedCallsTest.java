package io.rollcall.spring.cloud.loadbalancer.clients;

import static io.rollcall.testing.process.TestTimeouts.AWAIT_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertAll;

import io.rollcall.DiscoveredService;
import io.rollcall.loadbalancer.policy.ServicePolicy;
import io.rollcall.mock.instance.RegistrationRequest;
import io.rollcall.testing.Carriers;
import io.rollcall.testing.FrozenInstance;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Stops a POST of every client at a frozen instance, on every kind of thread. Each call ends, arrives at most once,
 * harms no other call, and leaves no thread, socket or count behind. {@link StoppedClient} has the exceptions.
 */
@ExtendWith(BalancedApps.Resolver.class)
@Isolated("occupies the carriers of virtual threads")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class StoppedCallsTest {
    private static final Duration TIMEOUT = Duration.ofMillis(250);
    /** Shorter than any timeout of an HTTP library, which would also end the call. */
    private static final Duration END_TIMEOUT = Duration.ofSeconds(9);

    private static final AtomicInteger COUNTER = new AtomicInteger();

    private final List<Target> targets = new ArrayList<>();

    static Stream<Arguments> situations() {
        return Stream.of(CallerThread.values())
                .flatMap(thread -> Stream.of(false, true).map(isBusy -> Arguments.of(thread, isBusy)));
    }

    @BeforeAll
    void start(BalancedApps apps) throws Exception {
        for (StoppedClient client : StoppedClient.all()) {
            targets.add(new Target(client, apps));
        }
    }

    @AfterAll
    void stop() throws IOException {
        for (Target target : targets) {
            target.instance.close();
        }
    }

    @ParameterizedTest(name = "{0}, busy carriers: {1}")
    @MethodSource("situations")
    void timeoutStopsCall(CallerThread thread, boolean isBusy) throws Exception {
        checkEachClient(thread, isBusy, target -> {
            target.service.setPolicy(ServicePolicy.builder().timeout(TIMEOUT).build());
            boolean stops = target.client.stopsAtTimeout();
            if (!stops && !canUseSockets(thread, isBusy)) {
                return;
            }
            // On a busy machine, a call can time out before it is sent.
            PendingCall call = await().pollInSameThread()
                    .until(() -> target.startCall(thread), pendingCall -> stops || pendingCall.awaitArrival());

            target.checkEnd(call, stops);
            target.mayKeepConnections = !target.client.closesConnectionAtTimeout();
        });
    }

    @ParameterizedTest(name = "{0}, busy carriers: {1}")
    @MethodSource("situations")
    void interruptStopsCall(CallerThread thread, boolean isBusy) throws Exception {
        checkEachClient(thread, isBusy, target -> {
            target.service.setPolicy(
                    ServicePolicy.builder().timeout(AWAIT_TIMEOUT).build());
            PendingCall call = target.startCall(thread);
            if (canUseSockets(thread, isBusy)) {
                assertThat(call.awaitArrival()).isTrue();
            } else {
                await().pollDelay(TIMEOUT).until(call.thread::isDone);
            }

            call.thread.join().interrupt();

            target.checkEnd(call, target.client.stopsAtInterrupt(thread));
            target.mayKeepConnections = !target.client.closesConnectionAtInterrupt();
        });
    }

    @Tag("slow")
    @Timeout(value = 15, unit = TimeUnit.MINUTES)
    @ParameterizedTest
    @EnumSource(names = {"PLATFORM", "VIRTUAL"})
    void timeoutStopsThousandsOfCalls(CallerThread thread) {
        assertAll(targets.stream()
                .filter(target -> target.client.stopsAtTimeout() && target.client.closesConnectionAtTimeout())
                .map(target -> () -> assertAll(target.client.name(), () -> stopManyCalls(target, thread))));
        awaitNoThreadLeft();
    }

    private static void stopManyCalls(Target target, CallerThread thread) throws Exception {
        target.service.setPolicy(
                ServicePolicy.builder().timeout(Duration.ofSeconds(2)).build());

        List<PendingCall> calls = IntStream.range(0, 2_000)
                .mapToObj(_ -> target.startCall(thread))
                .toList();

        await().until(() -> calls.stream().allMatch(call -> call.succeeded.isDone()));
        assertThat(calls).noneMatch(call -> call.succeeded.join());
        target.checkNothingLeft();
    }

    /** The JDK wakes a virtual thread that waits for a socket from another virtual thread, which needs a carrier. */
    private static boolean canUseSockets(CallerThread thread, boolean isBusy) {
        return thread != CallerThread.PINNED || (!isBusy && Carriers.COUNT > 1);
    }

    private static ConditionFactory await() {
        return Awaitility.await().pollDelay(Duration.ZERO).pollInterval(Duration.ofMillis(10));
    }

    /** Checks the clients concurrently, unless each caller pins a carrier. */
    private void checkEachClient(CallerThread thread, boolean isBusy, Check check) throws InterruptedException {
        int freeCarriers = thread.isVirtual() ? 1 : 0;
        try (Carriers _ = Carriers.occupy(isBusy ? Carriers.COUNT - freeCarriers : 0)) {
            List<Executable> results = new ArrayList<>();
            for (Target target : targets) {
                CompletableFuture<Void> result = CompletableFuture.runAsync(
                        () -> assertAll(target.client.name(), () -> check.run(target), target::checkNothingLeft),
                        thread == CallerThread.PINNED ? Runnable::run : CallerThread.PLATFORM::start);
                results.add(result::join);
            }
            assertAll(results);
            awaitNoThreadLeft();
        }
    }

    private static void awaitNoThreadLeft() {
        await().untilAsserted(() -> assertThat(Thread.getAllStackTraces().values())
                .noneMatch(frames -> Stream.of(frames)
                        .anyMatch(frame ->
                                frame.getClassName().matches("io.rollcall.*(DetachedExchange|CallThreads).*"))));
    }

    private interface Check {
        void run(Target target) throws Exception;
    }

    private static final class PendingCall {
        private final String path = "/orders/" + COUNTER.incrementAndGet();
        private final CompletableFuture<Thread> thread = new CompletableFuture<>();
        private final CompletableFuture<Boolean> succeeded = new CompletableFuture<>();
        private final FrozenInstance instance;

        PendingCall(FrozenInstance instance) {
            this.instance = instance;
        }

        /** Returns false if the call ends without arriving. */
        boolean awaitArrival() {
            await().until(() -> succeeded.isDone() || instance.arrivals().contains(path));
            return instance.arrivals().contains(path);
        }
    }

    /** A client, and a service that only this client calls. */
    private static final class Target {
        private final FrozenInstance instance = new FrozenInstance();
        private final StoppedClient client;
        private final TestedClient caller;
        private final DiscoveredService service;
        private boolean mayKeepConnections;

        Target(StoppedClient client, BalancedApps apps) throws Exception {
            String name = "users-stopped-" + COUNTER.incrementAndGet();
            apps.registry()
                    .register(RegistrationRequest.of(name, "127.0.0.1", instance.port())
                            .build());
            this.client = client;
            this.caller = client.client().apply(apps);
            this.service = apps.rollcall(client.app()).service(name);
            service.awaitInstances(1, AWAIT_TIMEOUT);
            assertThat(post(FrozenInstance.HEALTHY_PATH)).isTrue();
        }

        PendingCall startCall(CallerThread thread) {
            PendingCall call = new PendingCall(instance);
            thread.start(() -> {
                call.thread.complete(Thread.currentThread());
                try {
                    call.succeeded.complete(post(call.path));
                } catch (Exception _) {
                    call.succeeded.complete(false);
                }
            });
            return call;
        }

        private boolean post(String path) throws Exception {
            return caller.send("POST", service.name(), path, Map.of("Content-Type", "text/plain"), "order")
                            .status()
                    == 200;
        }

        /** Also checks an exception, so that the guide's table has no outdated row. */
        void checkEnd(PendingCall call, boolean stops) {
            if (!stops) {
                await().during(TIMEOUT.multipliedBy(2)).until(() -> !call.succeeded.isDone());
                instance.thaw();
            }
            assertThat(call.succeeded).succeedsWithin(END_TIMEOUT).isEqualTo(!stops);
        }

        void checkNothingLeft() throws Exception {
            try {
                await().alias("closed connections")
                        .atMost(END_TIMEOUT)
                        .until(() -> mayKeepConnections || instance.waitingConnections() == 0);
            } finally {
                instance.thaw();
            }
            await().alias("no call in flight").until(() -> {
                instance.thaw(); // A request that was not stopped may arrive only now.
                return service.explain().toString().contains(" 0 in flight");
            });
            assertThat(instance.arrivals()).doesNotHaveDuplicates();
            service.setPolicy(ServicePolicy.builder().timeout(END_TIMEOUT).build());
            assertThat(post(FrozenInstance.HEALTHY_PATH)).as("the next call").isTrue();
        }
    }
}
