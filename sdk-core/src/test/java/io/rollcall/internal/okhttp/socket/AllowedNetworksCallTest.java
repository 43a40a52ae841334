package io.rollcall.internal.okhttp.socket;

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
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import mockwebserver3.MockResponse;
import mockwebserver3.MockWebServer;
import mockwebserver3.SocketEffect;
import okhttp3.OkHttpClient;
import okhttp3.Request;
import okhttp3.Response;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests an instance whose host resolves to another loopback address while only 127.0.0.1 is allowed. */
class AllowedNetworksCallTest {
    private static final Duration SOON = Duration.ofSeconds(60);

    private final String otherAddress = SecondLoopback.address();
    private final MockWebServer forbidden = new MockWebServer();
    private final TestedService users = TestedService.on(
            CallRuntime.real(),
            CallRuntime.config().withNetworks(AllowedNetworks.DEFAULT.and("127.0.0.1/32")),
            policy -> policy);
    private volatile List<String> addresses = List.of(otherAddress);

    @AfterEach
    void end() {
        users.close();
        forbidden.close();
    }

    @Test
    @Tag("F43")
    void anotherInstanceServes() throws IOException {
        offerForbidden(0);
        users.start();

        assertThat(text(TestedService.post("order"))).isEqualTo("u-1");

        assertThat(users.outcomes).containsExactly(Outcome.CONNECTION_ERROR, Outcome.SUCCESS);
        assertThat(forbidden.getRequestCount()).isZero();
    }

    @Test
    @Tag("F43")
    void theMessageSaysWhy() throws IOException {
        offerForbidden(0);

        assertThatThrownBy(() -> text(TestedService.request().build()))
                .isInstanceOf(ServiceCallException.class)
                .hasMessageContaining(
                        "host: \"node.example\", which is at " + otherAddress + " (expected: an address in"
                                + " allowedNetworks [127.0.0.1/32]). Next: correct the name's address, or add that"
                                + " network to allowedNetworks.");
        assertThat(forbidden.getRequestCount()).isZero();
    }

    @Test
    @Tag("F43")
    void literalAddressIsChecked() throws IOException {
        forbidden.start(InetAddress.getByName(otherAddress), 0);
        users.offer(instance(otherAddress, forbidden.getPort()));

        assertThatThrownBy(() -> text(TestedService.request().build())).hasMessageContaining(otherAddress);
        assertThat(forbidden.getRequestCount()).isZero();
    }

    @Test
    @Tag("F43")
    void theAllowedAddressIsCalled() throws IOException {
        addresses = List.of(otherAddress, "127.0.0.1");
        try (MockWebServer allowed = new MockWebServer()) {
            allowed.enqueue(new MockResponse.Builder().body("allowed").build());
            allowed.start(InetAddress.getByName("127.0.0.1"), 0);
            offerForbidden(allowed.getPort());

            assertThat(text(TestedService.request().build())).isEqualTo("allowed");
        }
        assertThat(forbidden.getRequestCount()).isZero();
    }

    @Test
    @Tag("F43")
    void attemptsOfHedgedCallsAreChecked() throws IOException {
        TestedService hedging = TestedService.on(
                CallRuntime.real(),
                CallRuntime.config().withNetworks(AllowedNetworks.DEFAULT.and("127.0.0.1/32")),
                policy -> policy.hedging(Hedging.after(SOON)));
        try (hedging) {
            forbidden.start(InetAddress.getByName(otherAddress), 0);
            hedging.offer(instance("node.example", forbidden.getPort()));
            hedging.start();

            assertThat(status(
                            hedging.clients.like(base()),
                            TestedService.request().build()))
                    .isEqualTo(200);
            assertThat(hedging.outcomes).containsExactly(Outcome.CONNECTION_ERROR, Outcome.SUCCESS);
        }
        assertThat(forbidden.getRequestCount()).isZero();
    }

    @Test
    @Tag("F43")
    void probeIsChecked() throws IOException {
        addresses = List.of("127.0.0.1");
        try (MockWebServer allowed = new MockWebServer()) {
            allowed.enqueue(new MockResponse.Builder().build());
            allowed.enqueue(new MockResponse.Builder()
                    .onResponseStart(new SocketEffect.CloseSocket())
                    .build());
            allowed.start(InetAddress.getByName("127.0.0.1"), 0);
            offerForbidden(allowed.getPort());
            OkHttpClient client = users.clients.like(base());
            status(client, TestedService.request().build());
            addresses = List.of(otherAddress);

            assertThatThrownBy(() -> status(client, TestedService.post("order")))
                    .isInstanceOf(IOException.class);

            await().atMost(SOON)
                    .untilAsserted(
                            () -> assertThat(users.outcomes).containsExactly(Outcome.SUCCESS, Outcome.UNREACHABLE));
        }
    }

    /**
     * Offers an instance on the forbidden address.
     *
     * @param port the port to listen on, or 0 for any free port
     */
    private void offerForbidden(int port) throws IOException {
        forbidden.start(InetAddress.getByName(otherAddress), port);
        users.offer(instance("node.example", forbidden.getPort()));
    }

    private static ServiceInstance instance(String host, int port) {
        return ServiceInstance.named("users").id("f-1").host(host).port(port).build();
    }

    private OkHttpClient base() {
        return new OkHttpClient.Builder().dns(this::resolve).build();
    }

    private List<InetAddress> resolve(String host) throws UnknownHostException {
        assertThat(host).isEqualTo("node.example");
        List<InetAddress> resolved = new ArrayList<>();
        for (String address : addresses) {
            resolved.add(InetAddress.getByName(address));
        }
        return resolved;
    }

    private String text(Request request) throws IOException {
        try (Response response = users.clients.like(base()).newCall(request).execute()) {
            return response.body().string();
        }
    }

    private static int status(OkHttpClient client, Request request) throws IOException {
        try (Response response = client.newCall(request).execute()) {
            return response.code();
        }
    }
}
