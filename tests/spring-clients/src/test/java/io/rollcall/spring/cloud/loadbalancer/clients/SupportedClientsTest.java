package io.rollcall.spring.cloud.loadbalancer.clients;

import static io.rollcall.testing.process.TestTimeouts.AWAIT_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.DiscoveredService;
import io.rollcall.loadbalancer.policy.Hedging;
import io.rollcall.loadbalancer.policy.ServicePolicy;
import io.rollcall.mock.instance.RegistrationRequest;
import io.rollcall.spring.Guides;
import io.rollcall.spring.testing.Fleet;
import io.rollcall.testing.HttpInstance;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks each cell of the table "Supported clients" in docs/guides/calls.md. */
@ExtendWith(BalancedApps.Resolver.class)
@Execution(ExecutionMode.CONCURRENT)
class SupportedClientsTest {
    private static final AtomicInteger SERVICE_COUNTER = new AtomicInteger();

    private final BalancedApps apps;
    private final String service = "users-supported-" + SERVICE_COUNTER.incrementAndGet();

    @AutoClose
    private final Fleet users;

    private record Row(
            String clients, String libraries, String retries, String timeout, String hedging, String deadHost) {
        static List<Row> readAll() throws IOException {
            return Guides.text("calls.md")
                    .lines()
                    .dropWhile(line -> !line.equals("## Supported clients"))
                    .dropWhile(line -> !line.startsWith("|---"))
                    .skip(1)
                    .takeWhile(line -> line.startsWith("|"))
                    .map(line -> line.split(" *\\| *", -1))
                    .map(cells -> new Row(cells[1], cells[2], cells[3], cells[4], cells[5], cells[6]))
                    .toList();
        }

        /** Returns the last row that matches, because the table lists an exception after its rule. */
        static Row of(ContractClient client) throws IOException {
            return readAll().stream()
                    .filter(row -> row.covers(client.name()))
                    .toList()
                    .getLast();
        }

        boolean covers(String name) {
            if (name.startsWith("`")) {
                return clients.contains("built-in");
            }
            List<String> parts = List.of(name.split(" over ", -1));
            String type = parts.getFirst().replaceFirst("@\\w+ ", "");
            return parts.size() == 1
                    ? clients.equals(name)
                    : libraries.contains(parts.getLast())
                            && (clients.contains("`" + type + "`") || clients.contains("`" + parts.getFirst() + "`"));
        }
    }

    SupportedClientsTest(BalancedApps apps) {
        this.apps = apps;
        this.users = Fleet.start(apps.registry(), service);
    }

    static List<ContractClient> clients() {
        return ContractClient.ALL.stream()
                .filter(client -> !client.name().matches("`service.call.*|.* with .*"))
                .toList();
    }

    static List<ContractClient> clientsThatLeaveDeadHost() throws IOException {
        List<ContractClient> clients = new ArrayList<>(ContractClient.withConnectTimeout());
        for (ContractClient client : clients()) {
            if (Row.of(client).deadHost().equals("yes")) {
                clients.add(client);
            }
        }
        return clients;
    }

    @Test
    void eachRowHasTestedClient() throws IOException {
        assertThat(clients()).map(Row::of).containsAll(Row.readAll());
    }

    /** {@link CallContractTest} checks these two properties of each client with real calls. */
    @ParameterizedTest
    @MethodSource("clients")
    void statesRetriesAndTimeoutOfContract(ContractClient client) throws IOException {
        boolean replaysBody = client.retries() != ContractClient.Retries.CANNOT_REPLAY_BODY;
        boolean stops = client.timeout() != ContractClient.Timeout.WAITS_FOR_RESPONSE;

        assertThat(Row.of(client))
                .returns(replaysBody ? "yes" : "until the body is sent", Row::retries)
                .returns(stops ? "yes" : "no", Row::timeout);
    }

    @ParameterizedTest
    @MethodSource("clients")
    @Tag("extended")
    void hedgesAsStated(ContractClient client) throws Exception {
        boolean hedges = Row.of(client).hedging().equals("yes");
        CompletableFuture<Void> release = new CompletableFuture<>();
        for (int i = 0; i < 2; i++) {
            users.add("1.0.0", exchange -> {
                if (users.requests() == 2) {
                    release.complete(null);
                }
                release.completeOnTimeout(null, hedges ? AWAIT_TIMEOUT.toMillis() : 300, TimeUnit.MILLISECONDS)
                        .join();
                HttpInstance.sendResponse(exchange, 200, "ok");
            });
        }
        configure(client, ServicePolicy.builder().hedging(Hedging.after(Duration.ofMillis(50))));

        assertThat(client.client().apply(apps).get(service).status()).isEqualTo(200);
        assertThat(users.requests()).isEqualTo(hedges ? 2 : 1);
    }

    @ParameterizedTest
    @MethodSource("clientsThatLeaveDeadHost")
    @Tag("extended")
    @EnabledOnOs(OS.LINUX)
    void postLeavesDeadHostAsStated(ContractClient client) throws Exception {
        try (SilentPort deadHost = SilentPort.open()) {
            apps.registry()
                    .register(RegistrationRequest.of(
                                    service, "127.0.0.1", deadHost.server().getLocalPort())
                            .build());
            users.add("1.0.0");
            configure(client, ServicePolicy.builder().strategy("round-robin"));
            TestedClient caller = client.client().apply(apps);

            assertThat(List.of(caller.post(service, "order"), caller.post(service, "order")))
                    .extracting(Reply::status)
                    .containsOnly(200);
            assertThat(users.requests()).isEqualTo(2);
        }
    }

    private void configure(ContractClient client, ServicePolicy.Builder policy) {
        DiscoveredService discoveredService = apps.rollcall(client.app()).service(service);
        discoveredService.awaitInstances(2, AWAIT_TIMEOUT);
        discoveredService.setPolicy(policy.timeout(AWAIT_TIMEOUT).build());
    }
}
