package io.rollcall.internal.okhttp.socket;

import static io.rollcall.testing.process.TestTimeouts.AWAIT_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.rollcall.http.ServiceCallException;
import io.rollcall.internal.address.AllowedNetworks;
import io.rollcall.internal.okhttp.CallRuntime;
import io.rollcall.internal.okhttp.TestedService;
import io.rollcall.loadbalancer.policy.Hedging;
import io.rollcall.model.Outcome;
import io.rollcall.model.ServiceInstance;
import io.rollcall.testing.SecondLoopback;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import mockwebserver3.MockResponse;
import mockwebserver3.MockWebServer;
import mockwebserver3.SocketEffect;
import okhttp3.OkHttpClient;
import okhttp3.Request;
import okhttp3.Response;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests an instance whose host resolves to another loopback address while only 127.0.0.1 is allowed. */
class AllowedNetworksCallTest {

    private final String otherAddress = SecondLoopback.address();
    private final MockWebServer forbiddenServer = new MockWebServer();
    private final TestedService users = TestedService.on(
            CallRuntime.real(),
            CallRuntime.config().withNetworks(AllowedNetworks.DEFAULT.and("127.0.0.1/32")),
            policy -> policy);
    private volatile List<String> addresses = List.of(otherAddress);

    @AfterEach
    void tearDown() {
        users.close();
        forbiddenServer.close();
    }

    @Test
    void retriesOnOtherInstanceIfAddressIsForbidden() throws IOException {
        addForbiddenInstance(0);
        users.start();

        assertThat(fetchBody(TestedService.post("order"))).isEqualTo("u-1");

        assertThat(users.outcomes).containsExactly(Outcome.CONNECTION_ERROR, Outcome.SUCCESS);
        assertThat(forbiddenServer.getRequestCount()).isZero();
    }

    @Test
    void explainsForbiddenAddress() throws IOException {
        addForbiddenInstance(0);

        assertThatThrownBy(() -> fetchBody(TestedService.request().build()))
                .isInstanceOf(ServiceCallException.class)
                .hasMessageContaining(
                        "host: \"node.example\", which is at " + otherAddress + " (expected: an address in"
                                + " allowedNetworks [127.0.0.1/32]). Next: correct the name's address, or add that"
                                + " network to allowedNetworks.");
        assertThat(forbiddenServer.getRequestCount()).isZero();
    }

    @Test
    void literalAddressIsChecked() throws IOException {
        forbiddenServer.start(InetAddress.getByName(otherAddress), 0);
        users.addInstance(instance(otherAddress, forbiddenServer.getPort()));

        assertThatThrownBy(() -> fetchBody(TestedService.request().build())).hasMessageContaining(otherAddress);
        assertThat(forbiddenServer.getRequestCount()).isZero();
    }

    @Test
    void callsOnlyAllowedAddressOfHost() throws IOException {
        addresses = List.of(otherAddress, "127.0.0.1");
        try (MockWebServer allowedServer = new MockWebServer()) {
            allowedServer.enqueue(new MockResponse.Builder().body("allowed").build());
            allowedServer.start(InetAddress.getByName("127.0.0.1"), 0);
            addForbiddenInstance(allowedServer.getPort());

            assertThat(fetchBody(TestedService.request().build())).isEqualTo("allowed");
        }
        assertThat(forbiddenServer.getRequestCount()).isZero();
    }

    @Test
    void attemptsOfHedgedCallsAreChecked() throws IOException {
        TestedService service = TestedService.on(
                CallRuntime.real(),
                CallRuntime.config().withNetworks(AllowedNetworks.DEFAULT.and("127.0.0.1/32")),
                policy -> policy.hedging(Hedging.after(AWAIT_TIMEOUT)));
        try (service) {
            forbiddenServer.start(InetAddress.getByName(otherAddress), 0);
            service.addInstance(instance("node.example", forbiddenServer.getPort()));
            service.start();

            assertThat(status(
                            service.clients.newBalancedClient(base()),
                            TestedService.request().build()))
                    .isEqualTo(200);
            assertThat(service.outcomes).containsExactly(Outcome.CONNECTION_ERROR, Outcome.SUCCESS);
        }
        assertThat(forbiddenServer.getRequestCount()).isZero();
    }

    @Test
    void probeIsChecked() throws IOException {
        addresses = List.of("127.0.0.1");
        try (MockWebServer allowedServer = new MockWebServer()) {
            allowedServer.enqueue(new MockResponse.Builder().build());
            allowedServer.enqueue(new MockResponse.Builder()
                    .onResponseStart(new SocketEffect.CloseSocket())
                    .build());
            allowedServer.start(InetAddress.getByName("127.0.0.1"), 0);
            addForbiddenInstance(allowedServer.getPort());
            OkHttpClient client = users.clients.newBalancedClient(base());
            status(client, TestedService.request().build());
            addresses = List.of(otherAddress);

            assertThatThrownBy(() -> status(client, TestedService.post("order")))
                    .isInstanceOf(IOException.class);

            await().untilAsserted(
                            () -> assertThat(users.outcomes).containsExactly(Outcome.SUCCESS, Outcome.UNREACHABLE));
        }
    }

    /**
     * Adds an instance on the forbidden address.
     *
     * @param port the port to listen on, or 0 for any free port
     */
    private void addForbiddenInstance(int port) throws IOException {
        forbiddenServer.start(InetAddress.getByName(otherAddress), port);
        users.addInstance(instance("node.example", forbiddenServer.getPort()));
    }

    private static ServiceInstance instance(String host, int port) {
        return ServiceInstance.named("users").id("f-1").host(host).port(port).build();
    }

    private OkHttpClient base() {
        return new OkHttpClient.Builder().dns(this::resolve).build();
    }

    private List<InetAddress> resolve(String host) throws UnknownHostException {
        assertThat(host).isEqualTo("node.example");
        List<InetAddress> result = new ArrayList<>();
        for (String address : addresses) {
            result.add(InetAddress.getByName(address));
        }
        return result;
    }

    private String fetchBody(Request request) throws IOException {
        try (Response response =
                users.clients.newBalancedClient(base()).newCall(request).execute()) {
            return response.body().string();
        }
    }

    private static int status(OkHttpClient client, Request request) throws IOException {
        try (Response response = client.newCall(request).execute()) {
            return response.code();
        }
    }
}
