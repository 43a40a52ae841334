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
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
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

    enum Wait {
        FIRST_LOOKUP,
        BULKHEAD
    }

    enum Client {
        EXECUTE,
        SEND,
        CALL
    }

    @ParameterizedTest
    @EnumSource
    void completesMoreWaitingCallsThanPoolHasThreads(Wait wait) {
        List<String> options = List.of(
                "-Djava.util.concurrent.ForkJoinPool.common.parallelism=" + PARALLELISM,
                "-Djava.util.concurrent.ForkJoinPool.common.maximumSpares=" + MAX_SPARE_THREADS);

        try (ChildProcess process = ChildProcess.start(CommonPoolTest.class, options, wait.name())) {
            assertThat(process.awaitExit()).as("%s", process.lines()).isZero();
        }
    }

    public static void main(String[] args) {
        try (MockRegistry registry = MockRegistry.start();
                HttpInstance instance = HttpInstance.start("users", "u-1")) {
            registry.add("users", "http://" + instance.instance().build().authority());
            for (Client client : Client.values()) {
                checkCalls(registry, Wait.valueOf(args[0]), client, /* startsInPool= */ false);
                checkCalls(registry, Wait.valueOf(args[0]), client, /* startsInPool= */ true);
            }
        }
    }

    private static void checkCalls(MockRegistry registry, Wait wait, Client client, boolean startsInPool) {
        try (TcpProxy registryProxy = TcpProxy.to(registry.uri());
                Rollcall rollcall = LongTimeouts.builder(registryProxy.uri()).build()) {
            Runnable endWait = wait == Wait.BULKHEAD ? fillBulkhead(rollcall) : stall(registryProxy);
            Set<Thread> threads = ConcurrentHashMap.newKeySet();
            Queue<String> results = new ConcurrentLinkedQueue<>();
            Runnable startCalls = () -> {
                for (int i = 0; i < CALLS; i++) {
                    CompletableFuture.runAsync(() -> {
                        threads.add(Thread.currentThread());
                        results.add(sendRequest(rollcall, client));
                    });
                }
            };

            if (startsInPool) {
                CompletableFuture.runAsync(startCalls);
            } else {
                startCalls.run();
            }

            // The pool must add threads, because the call that holds the permit may need one to complete.
            await().atMost(AWAIT_TIMEOUT)
                    .during(Duration.ofMillis(100))
                    .until(() -> !results.isEmpty() || (threads.size() > PARALLELISM && areWaiting(threads)));
            assertThat(results)
                    .as("%s, starts in the pool: %s", client, startsInPool)
                    .isEmpty();

            endWait.run();

            await().atMost(AWAIT_TIMEOUT).until(() -> results.size() == CALLS);
            assertThat(results).containsOnly("200");
        }
    }

    private static Runnable stall(TcpProxy registryProxy) {
        registryProxy.stall();
        return registryProxy::heal;
    }

    private static Runnable fillBulkhead(Rollcall rollcall) {
        DiscoveredService users = rollcall.service("users");
        users.snapshot();
        users.setPolicy(users.policy().toBuilder()
                .bulkhead(bulkhead -> bulkhead.maxConcurrentCalls(1))
                .build());
        CompletableFuture<String> reply = new CompletableFuture<>();
        users.callAsync(CallRequest.idempotent("block"), attempt -> reply);
        return () -> reply.complete("ok");
    }

    private static boolean areWaiting(Set<Thread> threads) {
        return threads.stream().noneMatch(thread -> thread.getState() == Thread.State.RUNNABLE);
    }

    /** Returns the status or the failure. */
    private static String sendRequest(Rollcall rollcall, Client client) {
        try {
            return switch (client) {
                case EXECUTE -> {
                    Request request = new Request.Builder().url("http://users/").build();
                    try (Response response =
                            rollcall.httpClient().newCall(request).execute()) {
                        yield Integer.toString(response.code());
                    }
                }
                case SEND -> {
                    HttpRequest request =
                            HttpRequest.newBuilder(URI.create("http://users/")).build();
                    yield Integer.toString(rollcall.javaHttpClient()
                            .send(request, BodyHandlers.discarding())
                            .statusCode());
                }
                case CALL -> rollcall.service("users").call(CallRequest.idempotent("get"), attempt -> "200");
            };
        } catch (Exception e) {
            return e.toString();
        }
    }
}
