package io.rollcall.spring.cloud.loadbalancer.clients;

import static io.rollcall.testing.process.TestTimeouts.AWAIT_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpHandler;
import io.rollcall.DiscoveredService;
import io.rollcall.event.CallAttemptEvent;
import io.rollcall.loadbalancer.policy.ServicePolicy;
import io.rollcall.model.Outcome;
import io.rollcall.spring.testing.Fleet;
import io.rollcall.testing.HttpInstance;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** A WebFlux gateway with the filters and settings that real gateways have. */
@ExtendWith(BalancedApps.Resolver.class)
class GatewayFiltersTest {
    private static final AtomicInteger SERVICE_COUNTER = new AtomicInteger();
    private static final HttpClient BROWSER =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    private final BalancedApps apps;
    private final String service = "users-filters-" + SERVICE_COUNTER.incrementAndGet();
    private final Fleet users;
    private final AtomicInteger requests = new AtomicInteger();

    GatewayFiltersTest(BalancedApps apps) {
        this.apps = apps;
        this.users = Fleet.start(apps.registry(), service);
    }

    @AfterEach
    void stop() {
        users.close();
    }

    @Test
    void responseTimeoutCountsAgainstInstanceAndIsRetried() throws Exception {
        startInstances(exchange -> {
            if (requests.incrementAndGet() == 1) {
                await().until(() -> requests.get() > 1);
            }
            HttpInstance.sendResponse(exchange, 200, "ok");
        });

        assertThat(get("/limited").statusCode()).isEqualTo(200);
        assertThat(apps.attempts(ClientKind.GATEWAY, service))
                .extracting(CallAttemptEvent::outcome)
                .startsWith(Outcome.TIMEOUT);
    }

    @Test
    void retryKeepsGatewaysOwnHeaders() throws Exception {
        startInstances(exchange -> {
            int status = requests.incrementAndGet() == 1 ? 503 : 200;
            exchange.getResponseHeaders().add("Set-Cookie", "status=" + status);
            HttpInstance.sendResponse(exchange, status, "ok");
        });

        assertThat(get("/cookie").headers().allValues("Set-Cookie")).containsExactly("visitor=1", "status=200");
    }

    @Test
    void gatewaysRetryFilterLeavesNothingInFlight() throws Exception {
        DiscoveredService discoveredService = startInstances(
                exchange -> HttpInstance.sendResponse(exchange, requests.incrementAndGet() < 3 ? 500 : 200, "ok"));

        assertThat(get("/retrying").statusCode()).isEqualTo(200);
        await().untilAsserted(() -> assertThat(discoveredService.explain().toString())
                .contains("0 in flight")
                .doesNotContainPattern("[1-9] in flight"));
    }

    @Test
    void queryArrivesAsWritten() throws Exception {
        startInstances(exchange -> HttpInstance.sendResponse(
                exchange, 200, exchange.getRequestURI().getRawQuery()));

        assertThat(get("/cookie?sig=YWI%2Bcd==&sort=a&dir=up&sort=b").body())
                .isEqualTo("sig=YWI%2Bcd==&sort=a&dir=up&sort=b");
    }

    private DiscoveredService startInstances(HttpHandler handler) {
        for (int i = 0; i < 5; i++) {
            users.add("1.0.0", handler);
        }
        DiscoveredService discoveredService = apps.rollcall(ClientKind.GATEWAY).service(service);
        discoveredService.awaitInstances(5, AWAIT_TIMEOUT);
        discoveredService.setPolicy(
                ServicePolicy.builder().retry(retry -> retry.attempts(5)).build());
        return discoveredService;
    }

    private HttpResponse<String> get(String path) throws Exception {
        URI url = URI.create("http://127.0.0.1:" + apps.port(ClientKind.GATEWAY) + "/" + service + path);
        return BROWSER.send(HttpRequest.newBuilder(url).build(), BodyHandlers.ofString());
    }
}
