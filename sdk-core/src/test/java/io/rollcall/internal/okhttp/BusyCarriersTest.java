package io.rollcall.internal.okhttp;

import static io.rollcall.testing.process.TestTimeouts.AWAIT_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.Rollcall;
import io.rollcall.http.ServiceCallException;
import io.rollcall.loadbalancer.policy.ServicePolicy;
import io.rollcall.testing.Carriers;
import io.rollcall.testing.FrozenInstance;
import io.rollcall.time.TimeSource;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.net.http.HttpTimeoutException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadFactory;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

@Isolated("occupies the carriers of virtual threads")
class BusyCarriersTest {
    private static final InheritableThreadLocal<String> TENANT = new InheritableThreadLocal<>();

    @AutoClose
    private final FrozenInstance instance = new FrozenInstance();

    @AutoClose
    private final Rollcall rollcall = Rollcall.builder()
            .registry("static:users=127.0.0.1:" + instance.port())
            .outgoingCallsTimeout(Duration.ZERO)
            .build();

    @Test
    void asynchronousCallsSucceedAndKeepTheirOwnTenant() throws Exception {
        try (Carriers _ = Carriers.occupy(Carriers.COUNT)) {
            for (String tenant : new String[] {"a", "b", "c"}) {
                TENANT.set(tenant);
                HttpResponse.BodyHandler<String> handler = _ -> HttpResponse.BodySubscribers.replacing(TENANT.get());

                assertThat(sendAsync(FrozenInstance.HEALTHY_PATH, handler).thenApply(HttpResponse::body))
                        .succeedsWithin(AWAIT_TIMEOUT)
                        .isEqualTo(tenant);
            }
        }
    }

    @Test
    void timeoutEndsCallWhoseThreadHasLostItsCarrier() throws Exception {
        rollcall.service("users")
                .setPolicy(
                        ServicePolicy.builder().timeout(Duration.ofSeconds(3)).build());
        sendAsync(FrozenInstance.HEALTHY_PATH, BodyHandlers.ofString())
                .exceptionally(_ -> null)
                .join();
        CompletableFuture<Throwable> failure =
                sendAsync("/frozen", BodyHandlers.ofString()).handle((_, e) -> e);
        await().until(() -> failure.isDone() || instance.waitingConnections() == 1);

        try (Carriers _ = Carriers.occupy(Carriers.COUNT)) {
            assertThat(failure).succeedsWithin(AWAIT_TIMEOUT).isInstanceOf(HttpTimeoutException.class);
        }

        assertThat(ServiceCallException.find(failure.join())).isPresent();
    }

    @Test
    void tasksPreferPlatformThreadsAfterLongStall() throws Exception {
        List<Thread> virtualThreads = new ArrayList<>();
        ThreadFactory virtualFactory = task -> {
            virtualThreads.add(Thread.ofVirtual().unstarted(task));
            return virtualThreads.getLast();
        };
        CallThreads threads =
                new CallThreads(virtualFactory, Thread.ofPlatform().daemon().factory(), TimeSource.system());

        try (Carriers _ = Carriers.occupy(Carriers.COUNT)) {
            assertThat(findThread(threads).isVirtual()).isFalse();
            Thread.sleep(Duration.ofSeconds(1)); // The length of the stall is the subject.
        }
        virtualThreads.getFirst().join();

        assertThat(findThread(threads).isVirtual()).isFalse();
        assertThat(virtualThreads).hasSize(1);
    }

    private static Thread findThread(Executor executor) {
        return CompletableFuture.supplyAsync(Thread::currentThread, executor).join();
    }

    private CompletableFuture<HttpResponse<String>> sendAsync(String path, HttpResponse.BodyHandler<String> handler) {
        return rollcall.javaHttpClient()
                .sendAsync(
                        HttpRequest.newBuilder(URI.create("http://users" + path))
                                .build(),
                        handler);
    }
}
