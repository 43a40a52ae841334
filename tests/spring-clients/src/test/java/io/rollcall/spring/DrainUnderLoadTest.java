package io.rollcall.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.Rollcall;
import io.rollcall.mock.MockRegistry;
import io.rollcall.spring.testing.Fleet;
import io.rollcall.testing.process.ChildProcess;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.Stream;
import okhttp3.OkHttpClient;
import okhttp3.Request;
import okhttp3.RequestBody;
import okhttp3.Response;
import org.junit.jupiter.api.Test;
import org.springframework.boot.WebApplicationType;

/** Stops a servlet application and a WebFlux application under load, with requests that outlast the drain delay. */
class DrainUnderLoadTest {
    private static final String SERVICE = "drained-service";
    private static final Duration PROCESS_TIMEOUT = Duration.ofMinutes(2);
    private static final int SIGTERM_EXIT_CODE = 128 + 15;
    private static final int CALLS = 100;
    private static final Set<String> POST_RESPONSES =
            Set.of("POST short: SERVLET", "POST short: REACTIVE", "POST short: u-1");

    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final Map<String, Integer> responseCounts = new ConcurrentHashMap<>();
    private final List<String> failures = new CopyOnWriteArrayList<>();
    private volatile boolean finished;

    @Test
    void noCallFails() {
        try (MockRegistry registry = Fleet.registry();
                Fleet fleet = Fleet.start(registry, SERVICE, "1.0.0");
                ChildProcess servletApp = start(WebApplicationType.SERVLET, registry);
                ChildProcess reactiveApp = start(WebApplicationType.REACTIVE, registry);
                Rollcall caller = Rollcall.connect(registry.uri())) {
            List<ChildProcess> drainedApps = List.of(servletApp, reactiveApp);
            caller.service(fleet.service()).awaitInstances(3, PROCESS_TIMEOUT);
            OkHttpClient client = caller.httpClient();
            List<CompletableFuture<Void>> load = startLoad(client);
            await().atMost(PROCESS_TIMEOUT)
                    .untilAsserted(
                            () -> assertThat(responseCounts).containsKeys(POST_RESPONSES.toArray(String[]::new)));
            // Each long call targets one instance, which must respond even on a busy machine.
            OkHttpClient longTimeoutClient =
                    new OkHttpClient.Builder().readTimeout(PROCESS_TIMEOUT).build();
            List<CompletableFuture<Void>> longCalls = caller.service(fleet.service()).instances().stream()
                    .filter(instance -> !instance.id().equals("u-1"))
                    .map(instance -> run(() -> call(longTimeoutClient, instance.authority(), "GET", "long")))
                    .toList();
            await().atMost(PROCESS_TIMEOUT)
                    .until(() -> drainedApps.stream().allMatch(DrainUnderLoadTest::hasLongRequest));

            drainedApps.forEach(ChildProcess::terminate);
            assertThat(drainedApps).extracting(ChildProcess::awaitExit).containsOnly(SIGTERM_EXIT_CODE);
            awaitMoreCalls();
            finished = true;
            Stream.concat(load.stream(), longCalls.stream()).forEach(CompletableFuture::join);

            assertThat(failures).isEmpty();
            assertThat(responseCounts).containsKeys("GET long: SERVLET", "GET long: REACTIVE");
        } finally {
            finished = true;
            threads.shutdownNow();
        }
    }

    private static ChildProcess start(WebApplicationType kind, MockRegistry registry) {
        return DrainedApplication.start(kind, SERVICE, registry.uri().toString());
    }

    private static boolean hasLongRequest(ChildProcess application) {
        return application.lines().contains(DrainedApplication.LONG_REQUEST_STARTED);
    }

    /** Starts one thread for retryable requests and one thread for non-retryable requests. */
    private List<CompletableFuture<Void>> startLoad(OkHttpClient client) {
        return Stream.of("GET", "POST")
                .map(method -> run(() -> {
                    while (!finished) {
                        call(client, SERVICE, method, "short");
                    }
                }))
                .toList();
    }

    private CompletableFuture<Void> run(Runnable calls) {
        return CompletableFuture.runAsync(calls, threads);
    }

    private void call(OkHttpClient client, String host, String method, String path) {
        Request request = new Request.Builder()
                .url("http://" + host + "/" + path)
                .method(method, method.equals("POST") ? RequestBody.create("body", null) : null)
                .build();
        String call = method + " " + path + ": ";
        try (Response response = client.newCall(request).execute()) {
            String body = response.body().string();
            if (response.isSuccessful()) {
                responseCounts.merge(call + body, 1, Integer::sum);
            } else {
                failures.add(call + response + " " + body);
            }
        } catch (IOException e) {
            failures.add(call + e);
        }
    }

    private void awaitMoreCalls() {
        int initialCalls = countCalls();
        await().atMost(PROCESS_TIMEOUT).until(() -> countCalls() >= initialCalls + CALLS);
    }

    private int countCalls() {
        return responseCounts.values().stream().mapToInt(Integer::intValue).sum() + failures.size();
    }
}
