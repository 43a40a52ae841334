package io.rollcall.internal.okhttp.socket;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.internal.okhttp.CallRuntime;
import io.rollcall.internal.okhttp.TestedService;
import io.rollcall.loadbalancer.policy.Hedging;
import io.rollcall.loadbalancer.policy.ServicePolicy;
import io.rollcall.model.ServiceInstance;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import okhttp3.ConnectionPool;
import okhttp3.Interceptor;
import okhttp3.OkHttpClient;
import okhttp3.Response;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests which connection pool an attempt gets. An interceptor responds in place of the instances. */
class PoolPartitionsTest {
    private static final Duration LONG_TIMEOUT = Duration.ofMinutes(10);

    @AutoClose
    private final TestedService users = TestedService.on(CallRuntime.real(), policy -> policy.strategy("round-robin"));

    private final Map<String, ConnectionPool> poolsByInstance = new HashMap<>();
    private final OkHttpClient client =
            users.client().newBuilder().addInterceptor(this::recordPool).build();

    @ParameterizedTest(name = "{0} instances, {1} calls")
    @CsvSource({"64, 128, 1", "65, 130, 2", "2000, 2000, 16", "2000, 20, 1"})
    void usesOnePoolFor64CalledInstances(int instances, int calls, int pools) throws IOException {
        deployInstances(0, instances, false);

        sendCalls(calls);

        assertThat(Set.copyOf(poolsByInstance.values())).hasSize(pools);
    }

    @Test
    void keepsOnePoolForSmallServiceAfterManyDeployments() throws IOException {
        for (int deployment = 0; deployment < 1_000; deployment++) {
            deployInstances(2 * deployment, 2, false);
            sendCalls(1);
        }

        assertThat(poolsByInstance).hasSize(1_000);
        assertThat(Set.copyOf(poolsByInstance.values())).hasSize(1);
    }

    @ParameterizedTest(name = "secure: {0}")
    @ValueSource(booleans = {false, true})
    void keepsPoolOfInstanceIfPolicyOrSizeChanges(boolean secure) throws IOException {
        deployInstances(0, 130, secure);
        sendCalls(130);

        users.balancer.setPolicy(ServicePolicy.builder()
                .strategy("round-robin")
                .attemptTimeout(LONG_TIMEOUT)
                .build());
        sendCalls(130);
        users.balancer.setPolicy(ServicePolicy.builder()
                .strategy("round-robin")
                .hedging(Hedging.after(LONG_TIMEOUT))
                .build());
        sendCalls(130);
        deployInstances(60, 10, secure);
        sendCalls(10);

        assertThat(Set.copyOf(poolsByInstance.values())).hasSize(3).doesNotContain(client.connectionPool());
    }

    private void deployInstances(int firstNumber, int count, boolean secure) {
        users.balancer.update(IntStream.range(firstNumber, firstNumber + count)
                .mapToObj(number -> ServiceInstance.named("users")
                        .id("u-" + number)
                        .host("127.0.0.1")
                        .port(1 + number)
                        .secure(secure)
                        .build())
                .toList());
    }

    private void sendCalls(int count) throws IOException {
        for (int call = 0; call < count; call++) {
            client.newCall(TestedService.request().build()).execute().close();
        }
    }

    private Response recordPool(Interceptor.Chain chain) {
        String id = requireNonNull(chain.request().tag(ServiceInstance.class)).id();
        poolsByInstance.putIfAbsent(id, chain.getConnectionPool());
        assertThat(chain.getConnectionPool()).as("the pool of %s", id).isSameAs(poolsByInstance.get(id));
        return TestedService.stubResponse(chain);
    }
}
