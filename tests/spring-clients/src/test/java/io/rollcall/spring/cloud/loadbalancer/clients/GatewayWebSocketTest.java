package io.rollcall.spring.cloud.loadbalancer.clients;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.rollcall.DiscoveredService;
import io.rollcall.event.CallAttemptEvent;
import io.rollcall.loadbalancer.policy.ServicePolicy;
import io.rollcall.loadbalancer.strategy.Strategies;
import io.rollcall.mock.net.HeldPort;
import io.rollcall.model.Outcome;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.WebSocket;
import java.net.http.WebSocketHandshakeException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import reactor.core.publisher.Mono;
import reactor.netty.DisposableServer;
import reactor.netty.http.server.HttpServer;
import reactor.netty.http.server.WebsocketServerSpec;

/** Tests WebSockets through the WebFlux gateway, which connects to the instance after its filters have completed. */
@ExtendWith(BalancedApps.Started.class)
class GatewayWebSocketTest {
    private static final Duration SOON = Duration.ofSeconds(60);
    private static final AtomicInteger SERVICES = new AtomicInteger();
    private static final HttpClient BROWSER = HttpClient.newHttpClient();

    private final BalancedApps apps;
    private final String service = "users-sockets-" + SERVICES.incrementAndGet();
    private final List<DisposableServer> servers = new ArrayList<>();
    private final BlockingQueue<String> received = new LinkedBlockingQueue<>();

    GatewayWebSocketTest(BalancedApps apps) {
        this.apps = apps;
    }

    @AfterEach
    void stop() {
        servers.forEach(DisposableServer::dispose);
    }

    @Test
    void losesNoSocketToDeadInstanceAndCountsOpenSockets() throws Exception {
        try (HeldPort dead = HeldPort.at(new InetSocketAddress("127.0.0.1", 0))) {
            apps.registry().add(service, "http://127.0.0.1:" + dead.port());
            start("live");
            DiscoveredService called = follow(2);
            List<WebSocket> sockets = new ArrayList<>();

            for (int i = 0; i < 6; i++) {
                sockets.add(open());
                assertThat(next()).isEqualTo("live /chat?room=1");
            }

            assertThat(apps.attempts(ClientKind.GATEWAY, service))
                    .extracting(CallAttemptEvent::outcome)
                    .contains(Outcome.CONNECTION_REFUSED);
            assertThat(called.explain().toString()).contains(" 6 in flight");
            sockets.forEach(socket -> socket.sendClose(WebSocket.NORMAL_CLOSURE, "done"));
            awaitNothingInFlight(called);
        }
    }

    @Test
    void picksOncePerSocket() throws Exception {
        start("a");
        start("b");
        follow(2);

        open();
        String first = next();
        open();

        assertThat(next()).isNotEqualTo(first);
    }

    @Test
    void forwardsMessagesSubprotocolAndCloseStatus() throws Exception {
        start("a");
        DiscoveredService called = follow(1);

        WebSocket socket = open();
        socket.sendText("hello", true).get(60, TimeUnit.SECONDS);

        assertThat(socket.getSubprotocol()).isEqualTo("chat");
        assertThat(List.of(next(), next())).containsExactly("a /chat?room=1", "chat hello");
        socket.sendText("bye", true);
        assertThat(next()).isEqualTo("closed 4000");
        awaitNothingInFlight(called);
    }

    @Test
    void rejectsUpgradeIfServiceHasNoInstance() {
        assertThatThrownBy(this::open)
                .cause()
                .isInstanceOfSatisfying(
                        WebSocketHandshakeException.class,
                        e -> assertThat(e.getResponse().statusCode()).isEqualTo(503));
    }

    /** Starts an instance that sends a greeting, echoes each message, and closes the socket after "bye". */
    private void start(String name) {
        DisposableServer server = HttpServer.create()
                .host("127.0.0.1")
                .handle((request, response) -> response.sendWebsocket(
                        (in, out) -> out.sendString(Mono.just(name + " " + request.uri())
                                .concatWith(in.receive()
                                        .asString()
                                        .concatMap(text -> text.equals("bye")
                                                ? out.sendClose(4000, "bye").then(Mono.empty())
                                                : Mono.just(in.selectedSubprotocol() + " " + text)))),
                        WebsocketServerSpec.builder().protocols("chat").build()))
                .bindNow();
        servers.add(server);
        apps.registry().add(service, "http://127.0.0.1:" + server.port());
    }

    private DiscoveredService follow(int instances) {
        DiscoveredService called = apps.rollcall(ClientKind.GATEWAY).service(service);
        called.awaitInstances(instances, SOON);
        called.setPolicy(
                ServicePolicy.builder().strategy(Strategies.roundRobin()).build());
        return called;
    }

    private static void awaitNothingInFlight(DiscoveredService called) {
        await().atMost(SOON)
                .untilAsserted(() -> assertThat(called.explain().toString()).doesNotContainPattern("[1-9] in flight"));
    }

    private String next() throws InterruptedException {
        return String.valueOf(received.poll(60, TimeUnit.SECONDS));
    }

    private WebSocket open() throws Exception {
        URI url = URI.create("ws://127.0.0.1:" + apps.port(ClientKind.GATEWAY) + "/" + service + "/chat?room=1");
        return BROWSER.newWebSocketBuilder()
                .subprotocols("chat")
                .buildAsync(url, new WebSocket.Listener() {
                    @Override
                    public @Nullable CompletionStage<?> onText(WebSocket socket, CharSequence text, boolean last) {
                        received.add(text.toString());
                        socket.request(1);
                        return null;
                    }

                    @Override
                    public @Nullable CompletionStage<?> onClose(WebSocket socket, int status, String reason) {
                        received.add("closed " + status);
                        return null;
                    }
                })
                .get(60, TimeUnit.SECONDS);
    }
}
