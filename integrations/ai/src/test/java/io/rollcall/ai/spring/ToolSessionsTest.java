package io.rollcall.ai.spring;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.rollcall.Rollcall;
import io.rollcall.http.RollcallHeaders;
import io.rollcall.loadbalancer.policy.ServicePolicy;
import io.rollcall.loadbalancer.route.Subset;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import okhttp3.OkHttpClient;
import okhttp3.Request;
import okhttp3.RequestBody;
import okhttp3.Response;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ToolSessionsTest {
    private static final String SESSION = "Mcp-Session-Id";

    private final List<HttpServer> servers = new ArrayList<>();
    private final Queue<Integer> rejections = new ConcurrentLinkedQueue<>();
    private final List<String> requests = new CopyOnWriteArrayList<>();

    @AfterEach
    void stop() {
        servers.forEach(server -> server.stop(0));
    }

    @ParameterizedTest
    @ValueSource(ints = {429, 503})
    void keepsSessionWhenItsInstanceRejectsRequest(int rejection) throws IOException {
        String registry = "static:tools=" + start("a") + "," + start("b");
        try (Rollcall rollcall = Rollcall.builder()
                .registry(registry)
                .lookupTimeout(Duration.ofMinutes(1))
                .build()) {
            OkHttpClient client = ToolSessions.newClient(rollcall);
            Request.Builder request =
                    new Request.Builder().url("http://tools/mcp").post(RequestBody.create(new byte[2]));
            String session;
            try (Response response = client.newCall(request.build()).execute()) {
                session = String.valueOf(response.header(SESSION));
            }
            request.header(SESSION, session);
            rejections.add(rejection);

            assertThat(status(client, request)).isEqualTo(rejection);
            assertThat(status(client, request)).isEqualTo(200);
            assertThat(requests).containsOnly("POST " + session);
        }
    }

    @Test
    void movesSessionIfRequireExcludesItsInstance() throws IOException {
        try (Rollcall rollcall = Rollcall.builder()
                .registry("static:tools=" + start("a") + "?env=blue," + start("b") + "?env=green")
                .defaultPolicy(policy -> policy.require(Subset.env("blue")))
                .lookupTimeout(Duration.ofMinutes(1))
                .build()) {
            OkHttpClient client = ToolSessions.newClient(rollcall);
            Request.Builder request =
                    new Request.Builder().url("http://tools/mcp").post(RequestBody.create(new byte[2]));
            status(client, request);

            rollcall.service("tools")
                    .setPolicy(
                            ServicePolicy.builder().require(Subset.env("green")).build());

            assertThat(status(client, request.header(SESSION, "a"))).isEqualTo(200);
            assertThat(requests).containsOnlyOnce("POST a").contains("POST b");
        }
    }

    private static int status(OkHttpClient client, Request.Builder request) throws IOException {
        try (Response response = client.newCall(request.build()).execute()) {
            return response.code();
        }
    }

    /** Starts a server that knows only the session with its own name, and returns its address. */
    private String start(String name) throws IOException {
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", exchange -> {
            exchange.getRequestBody().readAllBytes();
            requests.add(exchange.getRequestMethod() + " " + name);
            String session = exchange.getRequestHeaders().getFirst(SESSION);
            Integer rejection = rejections.poll();
            exchange.getResponseHeaders().set(SESSION, name);
            if (rejection != null) {
                exchange.getResponseHeaders().set(RollcallHeaders.REFUSED, "true");
                exchange.sendResponseHeaders(rejection, -1);
            } else {
                exchange.sendResponseHeaders(session == null || session.equals(name) ? 200 : 404, -1);
            }
            exchange.close();
        });
        server.start();
        servers.add(server);
        return "127.0.0.1:" + server.getAddress().getPort();
    }
}
