package io.rollcall.internal.okhttp;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.Rollcall;
import io.rollcall.loadbalancer.policy.ServicePolicy;
import io.rollcall.testing.LongTimeouts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import java.util.stream.Stream;
import okhttp3.OkHttpClient;
import okhttp3.Request;
import okhttp3.Response;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** Checks what docs/guides/virtual-threads.md says about the platform threads that wait for a frozen instance. */
@EnabledOnOs(OS.LINUX) // Linux ignores connection attempts if the backlog is full.
@Tag("extended")
class ConnectThreadsTest {
    private static final int CALLS = 60;
    private static final int LIMIT = 10;

    @Test
    void connectingCallsOfVirtualThreadsHoldPlatformThreads() throws IOException {
        callFrozenInstance(
                "unlimited-service",
                _ -> {},
                _ -> await().until(() -> countConnectThreads("unlimited-service") > CALLS - LIMIT));
    }

    @Test
    void bulkheadCapsPlatformThreads() throws IOException {
        callFrozenInstance(
                "limited-service",
                policy -> policy.bulkhead(
                        bulkhead -> bulkhead.maxConcurrentCalls(LIMIT).maxQueuedCalls(0)),
                calls -> {
                    await().until(() -> calls.stream().filter(Future::isDone).count() == CALLS - LIMIT);
                    await().until(() -> countConnectThreads("limited-service") > 0);
                    assertThat(countConnectThreads("limited-service")).isLessThanOrEqualTo(LIMIT);
                });
    }

    /** Runs {@code check} while virtual threads call an instance that accepts no connection. */
    private static void callFrozenInstance(
            String service, Consumer<ServicePolicy.Builder> policy, Consumer<List<Future<Response>>> check)
            throws IOException {
        try (ServerSocket frozen = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"));
                Rollcall rollcall = LongTimeouts.builder()
                        .registry("static:" + service + "=127.0.0.1:" + frozen.getLocalPort())
                        .service(service, policy)
                        .build();
                ExecutorService callers = Executors.newVirtualThreadPerTaskExecutor()) {
            OkHttpClient client = rollcall.httpClient()
                    .newBuilder()
                    .connectTimeout(Duration.ofMinutes(5))
                    .readTimeout(Duration.ofMinutes(5))
                    .build();
            Request request = new Request.Builder().url("http://" + service).build();
            try {
                check.accept(Stream.generate(() -> callers.submit(client.newCall(request)::execute))
                        .limit(CALLS)
                        .toList());
            } finally {
                callers.shutdownNow();
            }
        }
    }

    private static long countConnectThreads(String service) {
        return Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> thread.getName().startsWith("OkHttp connect http://" + service + "/"))
                .count();
    }
}
