package io.rollcall.internal.okhttp;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.http.RollcallHeaders;
import io.rollcall.loadbalancer.LoadBalancer;
import io.rollcall.loadbalancer.policy.LoadWeights;
import io.rollcall.loadbalancer.policy.ServicePolicy;
import io.rollcall.model.RequestContext;
import io.rollcall.random.Randomness;
import io.rollcall.testing.HttpInstance;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import okhttp3.Request;
import okhttp3.Response;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ReportedLoadTest {

    @Test
    void avoidsServerThatReportsHighLoad() throws IOException {
        LoadBalancer balancer = LoadBalancer.of("user-service");
        try (HttpInstance busy = startWithLoad("u-1", "40");
                HttpInstance idle = startWithLoad("u-2", "0");
                BalancedClients clients = new BalancedClients(
                        service -> balancer, CallRuntime.names(), CallRuntime.real(), CallRuntime.config())) {
            balancer.update(List.of(busy.instance().build(), idle.instance().build()));
            while (busy.requests().isEmpty() || idle.requests().isEmpty()) {
                call(clients);
            }

            assertThat(balancer.choose().id()).isEqualTo("u-2");
            assertThat(balancer.choose(RequestContext.keyed("any")).id()).isEqualTo("u-2");
        }
    }

    /** Some servers report their load only on request. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void requestsLoadReportsIfPolicyUsesThem(boolean usesReports) throws IOException {
        LoadBalancer balancer = LoadBalancer.builder("user-service")
                .randomness(Randomness.seeded(1))
                .policy(ServicePolicy.builder()
                        .loadWeights(usesReports ? LoadWeights.byUtilization() : LoadWeights.disabled())
                        .build())
                .build();
        AtomicReference<String> requestedFormat = new AtomicReference<>("");
        try (HttpInstance instance = HttpInstance.start("user-service", "u-1", exchange -> {
                    requestedFormat.set(exchange.getRequestHeaders().getFirst(RollcallHeaders.LOAD_METRICS_FORMAT));
                    exchange.sendResponseHeaders(200, -1);
                });
                BalancedClients clients = new BalancedClients(
                        service -> balancer, CallRuntime.names(), CallRuntime.real(), CallRuntime.config())) {
            balancer.update(List.of(instance.instance().build()));
            call(clients);

            assertThat(requestedFormat.get()).isEqualTo(usesReports ? "TEXT" : null);
        }
    }

    private static HttpInstance startWithLoad(String id, String load) {
        return HttpInstance.start("user-service", id, exchange -> {
            exchange.getResponseHeaders().set(RollcallHeaders.REQUESTS_IN_FLIGHT, load);
            exchange.sendResponseHeaders(200, -1);
        });
    }

    private static void call(BalancedClients clients) throws IOException {
        Request request = new Request.Builder().url("http://user-service/").build();
        try (Response response = clients.builtInClient().newCall(request).execute()) {
            assertThat(response.code()).isEqualTo(200);
        }
    }
}
