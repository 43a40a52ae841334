package io.rollcall.spring.cloud.loadbalancer.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.Rollcall;
import io.rollcall.call.Deadline;
import io.rollcall.internal.call.shared.Probe;
import io.rollcall.loadbalancer.policy.Hedging;
import io.rollcall.loadbalancer.policy.ServicePolicy;
import io.rollcall.spring.testing.Fleet;
import io.rollcall.testing.process.CreatedExceptions;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import okhttp3.Call;
import okhttp3.Callback;
import okhttp3.Request;
import okhttp3.Response;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that a successful call with timeouts, a bulkhead, a deadline and observations does no expensive work. */
@ExtendWith(BalancedApps.Resolver.class)
@Isolated("records the exceptions of all threads")
class SuccessfulCallTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final ServicePolicy POLICY = ServicePolicy.builder()
            .timeout(TIMEOUT)
            .attemptTimeout(TIMEOUT.dividedBy(2))
            .bulkhead(bulkhead -> bulkhead.maxConcurrentCalls(10))
            .build();
    private static final AtomicInteger SERVICE_COUNTER = new AtomicInteger();

    private final BalancedApps apps;
    private final String service = "users-successful-" + SERVICE_COUNTER.incrementAndGet();
    private final Fleet users;

    SuccessfulCallTest(BalancedApps apps) {
        this.apps = apps;
        this.users = Fleet.start(apps.registry(), service, "1.0.0", "1.0.0");
    }

    static List<ContractClient> clients() {
        return ContractClient.ALL;
    }

    @AfterEach
    void stop() {
        users.close();
    }

    @ParameterizedTest
    @MethodSource("clients")
    void createsNoExceptionAndNoChildContext(ContractClient client) throws Exception {
        configure(client.app(), POLICY);
        TestedClient caller = client.client().apply(apps);

        assertCreatesNoException(() -> List.of(
                caller.get(service, Deadline.HEADER, Long.toString(TIMEOUT.toMillis()))
                        .status(),
                caller.post(service, "order").status()));

        assertThat(apps.observations(client.app(), service)).isNotEmpty();
        assertThat(apps.childContextNames(client.app())).doesNotContain(service);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void asynchronousCallCreatesNoException(boolean hedged) throws Exception {
        Hedging hedging = hedged ? Hedging.after(TIMEOUT.dividedBy(4)) : Hedging.disabled();
        Rollcall rollcall =
                configure(ClientKind.FEIGN, POLICY.toBuilder().hedging(hedging).build());
        String url = "http://" + service + "/";
        Request okHttpRequest = new Request.Builder().url(url).build();
        HttpRequest jdkRequest =
                HttpRequest.newBuilder(URI.create(url)).timeout(TIMEOUT).build();

        assertCreatesNoException(() -> List.of(
                enqueue(rollcall.httpClient().newCall(okHttpRequest)).get(),
                rollcall.javaHttpClient()
                        .sendAsync(jdkRequest, BodyHandlers.ofString())
                        .get()
                        .statusCode()));
    }

    @Test
    void recorderFindsExceptionOfCancelledFuture() throws Exception {
        assertThat(findExceptions(() -> new CompletableFuture<>().cancel(false)))
                .singleElement()
                .asString()
                .contains("CancellationException at " + getClass().getName());
    }

    private Rollcall configure(ClientKind app, ServicePolicy policy) {
        Rollcall rollcall = apps.rollcall(app);
        rollcall.service(service).awaitInstances(2, TIMEOUT);
        rollcall.service(service).setPolicy(policy);
        return rollcall;
    }

    private static void assertCreatesNoException(Callable<List<Integer>> statuses) throws Exception {
        try (Deadline.Scope scope = Deadline.after(TIMEOUT).open()) {
            assertThat(findExceptions(() -> assertThat(statuses.call()).containsOnly(200)))
                    .isEmpty();
        }
    }

    /** Leaves out failed probes, because the shared applications still probe the dead instances of earlier tests. */
    private static List<String> findExceptions(Callable<?> call) throws Exception {
        return CreatedExceptions.countDuring(call).keySet().stream()
                .filter(exception -> !exception.contains(" at " + Probe.class.getName()))
                .toList();
    }

    private static CompletableFuture<Integer> enqueue(Call call) {
        CompletableFuture<Integer> status = new CompletableFuture<>();
        call.enqueue(new Callback() {
            @Override
            public void onResponse(Call call, Response response) {
                response.close();
                status.complete(response.code());
            }

            @Override
            public void onFailure(Call call, IOException e) {
                status.completeExceptionally(e);
            }
        });
        return status;
    }
}
