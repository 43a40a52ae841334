package io.rollcall.spring.cloud.loadbalancer.clients;

import static io.rollcall.testing.process.TestTimeouts.AWAIT_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.spring.cloud.loadbalancer.clients.OpeningClient.UnclosedResponse;
import io.rollcall.spring.testing.Fleet;
import io.rollcall.testing.HttpInstance;
import java.lang.ref.Reference;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Checks for every client that a call ends although the application never closes its response. The clients share a
 * service, because Spring Cloud creates an application context for each service.
 */
@ExtendWith(BalancedApps.Resolver.class)
class UnclosedResponseContractTest {
    private static final AtomicInteger SERVICE_COUNTER = new AtomicInteger();

    /** Feign buffers and closes a response of up to 8 KB. */
    private static final int LENGTH = 9_000;

    private final BalancedApps apps;
    private final String service = "users-unclosed-" + SERVICE_COUNTER.incrementAndGet();
    private final Fleet users;
    private final CompletableFuture<Void> testEnd = new CompletableFuture<>();

    UnclosedResponseContractTest(BalancedApps apps) {
        this.apps = apps;
        this.users = Fleet.start(apps.registry(), service);
    }

    @AfterEach
    void stop() {
        testEnd.complete(null);
        users.close();
    }

    /** Gateways and {@code service.call} end their calls themselves, whatever happens to the response. */
    private static List<ContractClient> clients() {
        return ContractClient.ALL.stream()
                .filter(client -> !client.name().matches("Gateway.*|`service.*"))
                .toList();
    }

    @Test
    void endsCallAtEndOfChunkedBody() throws Exception {
        startInstance(200, 0, LENGTH);

        for (ContractClient client : clients()) {
            UnclosedResponse response = open(client);
            assertThat(response.read(Integer.MAX_VALUE)).hasSize(LENGTH);
            awaitEndOf(client, response);
        }
    }

    @Test
    void endsCallAtContentLength() throws Exception {
        startInstance(200, LENGTH, LENGTH);

        for (ContractClient client : clients()) {
            UnclosedResponse response = open(client);
            assertThat(response.read(LENGTH)).hasSize(LENGTH);
            awaitEndOf(client, response);
        }
    }

    @Test
    void endsCallWithEmptyBodyThatNobodyReads() throws Exception {
        startInstance(403, -1, 0);

        for (ContractClient client : clients()) {
            awaitEndOf(client, open(client));
        }
    }

    @Test
    void endsCallsOfDroppedResponsesButNotOfKeptResponses() throws Exception {
        // The body stays incomplete, so each library keeps its connection and the callbacks of the request.
        startInstance(200, 2 * LENGTH, LENGTH);
        List<UnclosedResponse> responses = new ArrayList<>();
        for (ContractClient client : clients()) {
            responses.add(open(client));
        }
        assertThat(countCallsAfterCollection()).isEqualTo(responses.size());

        // The application records Rollcall's observations, whose parents refer to the responses.
        apps.observations(ClientKind.FEIGN, service).forEach(context -> context.setParentObservation(null));
        responses.clear();

        await().pollInterval(Duration.ofSeconds(1))
                .untilAsserted(() -> assertThat(countCallsAfterCollection()).isZero());
    }

    private void startInstance(int status, int declaredLength, int sentLength) {
        users.add("1.0.0", exchange -> {
            if (exchange.getRequestMethod().equals("GET")) {
                HttpInstance.sendResponse(exchange, 200, "ok");
                return;
            }
            exchange.getRequestBody().readAllBytes();
            exchange.sendResponseHeaders(status, declaredLength);
            if (sentLength > 0) {
                exchange.getResponseBody().write(new byte[sentLength]);
                exchange.getResponseBody().flush();
            }
            if (sentLength < declaredLength) {
                testEnd.join();
            }
            exchange.close();
        });
        apps.rollcall(ClientKind.FEIGN).service(service).awaitInstances(1, AWAIT_TIMEOUT);
    }

    private UnclosedResponse open(ContractClient client) throws Exception {
        return ((OpeningClient) client.client().apply(apps))
                .opener()
                .post(URI.create("http://" + service + "/"), "order");
    }

    private void awaitEndOf(ContractClient client, UnclosedResponse response) {
        await(client.name()).untilAsserted(() -> assertThat(countCalls()).isZero());
        Reference.reachabilityFence(response);
    }

    private int countCallsAfterCollection() throws Exception {
        System.gc();
        apps.client(ClientKind.FEIGN).get(service); // Rollcall looks for leaks when a call starts.
        return countCalls();
    }

    private int countCalls() {
        String stats = apps.rollcall(ClientKind.FEIGN)
                .service(service)
                .explain()
                .candidates()
                .get(0)
                .stats();
        return Integer.parseInt(stats.replaceAll(".*?(\\d+) in flight.*", "$1"));
    }
}
