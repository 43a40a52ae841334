package io.rollcall.call;

import static io.rollcall.testing.process.TestTimeouts.AWAIT_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.DiscoveredService;
import io.rollcall.Rollcall;
import io.rollcall.mock.MockRegistry;
import io.rollcall.mock.net.TcpProxy;
import io.rollcall.testing.HttpInstance;
import io.rollcall.testing.LongTimeouts;
import io.rollcall.testing.process.ChildProcess;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodySubscriber;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Flow;
import java.util.function.Function;
import okhttp3.Request;
import okhttp3.Response;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Tests blocking calls that wait on the threads of the common pool. The size of that pool is fixed at startup, and
 * {@code runAsync} may avoid it on two cores, so the calls run in another JVM.
 */
@Tag("process")
class CommonPoolTest {
    private static final int PARALLELISM = 2;
    private static final int MAX_SPARE_THREADS = 4;
    private static final int CALLS = 50;

    enum Scenario {
        OKHTTP_AWAITS_LOOKUP,
        CUSTOM_CLIENT_AWAITS_LOOKUP,
        OKHTTP_AWAITS_PERMIT,
        CUSTOM_CLIENT_AWAITS_PERMIT,
        BODY_SUBSCRIBER_NEEDS_POOL
    }

    @ParameterizedTest
    @EnumSource
    void completesMoreWaitingCallsThanPoolHasThreads(Scenario scenario) {
        List<String> options = List.of(
                "-Djava.util.concurrent.ForkJoinPool.common.parallelism=" + PARALLELISM,
                "-Djava.util.concurrent.ForkJoinPool.common.maximumSpares=" + MAX_SPARE_THREADS);

        try (ChildProcess process = ChildProcess.start(CommonPoolTest.class, options, scenario.name())) {
            assertThat(process.awaitExit()).as("%s", process.lines()).isZero();
        }
    }

    public static void main(String[] args) {
        try (MockRegistry registry = MockRegistry.start();
                HttpInstance instance = HttpInstance.start("users", "u-1")) {
            registry.add("users", "http://" + instance.instance().build().authority());
            checkScenario(Scenario.valueOf(args[0]), registry, /* startsInPool= */ false);
            checkScenario(Scenario.valueOf(args[0]), registry, /* startsInPool= */ true);
        }
    }

    private static void checkScenario(Scenario scenario, MockRegistry registry, boolean startsInPool) {
        try (TcpProxy registryProxy = TcpProxy.to(registry.uri());
                Rollcall rollcall = LongTimeouts.builder(registryProxy.uri()).build()) {
            CompletableFuture<String> release = new CompletableFuture<>();
            CompletableFuture<String> poolTask = release.thenApplyAsync(Function.identity());
            switch (scenario) {
                case OKHTTP_AWAITS_LOOKUP, CUSTOM_CLIENT_AWAITS_LOOKUP -> {
                    registryProxy.stall();
                    release.thenRun(registryProxy::heal);
                }
                case OKHTTP_AWAITS_PERMIT, CUSTOM_CLIENT_AWAITS_PERMIT -> holdOnlyPermit(rollcall, poolTask);
                case BODY_SUBSCRIBER_NEEDS_POOL -> rollcall.service("users").snapshot();
            }
            Callable<String> request = switch (scenario) {
                case OKHTTP_AWAITS_LOOKUP, OKHTTP_AWAITS_PERMIT -> () -> execute(rollcall);
                case CUSTOM_CLIENT_AWAITS_LOOKUP, CUSTOM_CLIENT_AWAITS_PERMIT ->
                    () -> rollcall.service("users").call(CallRequest.idempotent("get"), attempt -> "200");
                case BODY_SUBSCRIBER_NEEDS_POOL -> () -> send(rollcall, poolTask);
            };
            // As with the JDK's client, the pool may reject calls that depend on it, but it must not get stuck.
            boolean mayFail =
                    scenario != Scenario.OKHTTP_AWAITS_LOOKUP && scenario != Scenario.CUSTOM_CLIENT_AWAITS_LOOKUP;

            Queue<String> results = fillPool(request, startsInPool);
            List<String> earlyResults = List.copyOf(results);
            release.complete("200");

            await().atMost(AWAIT_TIMEOUT).until(() -> results.size() == CALLS);
            assertThat(results).contains("200");
            if (!mayFail) {
                assertThat(earlyResults).isEmpty();
                assertThat(results).containsOnly("200");
            }
        }
    }

    /** Starts the calls, and waits until one has a result or the pool has grown and is blocked. */
    private static Queue<String> fillPool(Callable<String> request, boolean startsInPool) {
        Set<Thread> threads = ConcurrentHashMap.newKeySet();
        Queue<String> results = new ConcurrentLinkedQueue<>();
        Runnable startCalls = () -> {
            for (int i = 0; i < CALLS; i++) {
                CompletableFuture.runAsync(() -> {
                    threads.add(Thread.currentThread());
                    try {
                        results.add(request.call());
                    } catch (Exception e) {
                        results.add(e.toString());
                    }
                });
            }
        };
        if (startsInPool) {
            CompletableFuture.runAsync(startCalls);
        } else {
            startCalls.run();
        }
        await().atMost(AWAIT_TIMEOUT)
                .during(Duration.ofMillis(100))
                .until(() -> !results.isEmpty() || (threads.size() > PARALLELISM && areWaiting(threads)));
        return results;
    }

    private static boolean areWaiting(Set<Thread> threads) {
        return threads.stream().noneMatch(thread -> thread.getState() == Thread.State.RUNNABLE);
    }

    private static void holdOnlyPermit(Rollcall rollcall, CompletableFuture<String> reply) {
        DiscoveredService users = rollcall.service("users");
        users.snapshot();
        users.setPolicy(users.policy().toBuilder()
                .bulkhead(bulkhead -> bulkhead.maxConcurrentCalls(1))
                .build());
        users.callAsync(CallRequest.idempotent("block"), attempt -> reply);
    }

    private static String execute(Rollcall rollcall) throws IOException {
        Request request = new Request.Builder().url("http://users/").build();
        try (Response response = rollcall.httpClient().newCall(request).execute()) {
            return Integer.toString(response.code());
        }
    }

    private static String send(Rollcall rollcall, CompletionStage<String> body)
            throws IOException, InterruptedException {
        HttpRequest request =
                HttpRequest.newBuilder(URI.create("http://users/")).build();
        return rollcall.javaHttpClient()
                .send(request, response -> new DelayedBody(body))
                .body();
    }

    private record DelayedBody(CompletionStage<String> getBody) implements BodySubscriber<String> {
        @Override
        public void onSubscribe(Flow.Subscription subscription) {
            subscription.request(Long.MAX_VALUE);
        }

        @Override
        public void onNext(List<ByteBuffer> buffers) {}

        @Override
        public void onError(Throwable failure) {}

        @Override
        public void onComplete() {}
    }
}
