package io.rollcall.internal.okhttp;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.internal.jdkclient.BalancedHttpClient;
import io.rollcall.loadbalancer.policy.ServicePolicy;
import io.rollcall.testing.Certificate;
import io.rollcall.testing.EndingServer;
import io.rollcall.testing.EndingServer.End;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import okhttp3.OkHttpClient;
import okhttp3.Protocol;
import okhttp3.Response;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Checks how often a server reads a request whose connection closes, and what the caller receives. Covers every
 * combination of protocol, way of closing, kind of request and client.
 */
class ConnectionEndsTest {
    private static final Duration SOON = Duration.ofSeconds(60);

    private static Certificate certificate;

    enum Wire {
        HTTP_1(Protocol.HTTP_1_1, false),
        HTTP_1_TLS(Protocol.HTTP_1_1, true),
        HTTP_2(Protocol.H2_PRIOR_KNOWLEDGE, false),
        HTTP_2_TLS(Protocol.HTTP_2, true);

        final Protocol protocol;
        final boolean secure;
        /** The timeout on an unresponsive connection. A retry over TLS must open a new connection within this time. */
        final Duration patience;

        Wire(Protocol protocol, boolean secure) {
            this.protocol = protocol;
            this.secure = secure;
            this.patience = Duration.ofMillis(secure ? 2_000 : 400);
        }

        boolean isHttp2() {
            return protocol != Protocol.HTTP_1_1;
        }
    }

    enum Sent {
        GET,
        POST,
        ONE_SHOT_POST
    }

    enum Client {
        OWN,
        JDK
    }

    /** @param after the time between closing the connection and sending the request */
    record Cell(Wire wire, End end, Duration after, Sent sent, Client client) {
        /** Returns whether the client can detect the closed connection before it writes the request's first byte. */
        boolean hasEnded() {
            return end == End.CLOSED || end == End.ANNOUNCED;
        }

        @Override
        public String toString() {
            String when = end == End.CLOSED ? " " + after.toMillis() + " ms before" : "";
            return client + " " + sent + ", " + wire + " " + end + when;
        }
    }

    @BeforeAll
    static void certify() throws Exception {
        certificate = Certificate.of("users");
    }

    static Stream<Cell> cells() {
        List<Cell> cells = new ArrayList<>();
        for (Wire wire : Wire.values()) {
            for (Sent sent : Sent.values()) {
                for (Client client : Client.values()) {
                    for (End end : End.values()) {
                        cells.add(new Cell(wire, end, Duration.ZERO, sent, client));
                    }
                    for (int millis : new int[] {50, 200}) {
                        cells.add(new Cell(wire, End.CLOSED, Duration.ofMillis(millis), sent, client));
                    }
                }
            }
        }
        return cells.stream();
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("cells")
    @Tag("F60")
    void handlesClosedConnectionWithoutDuplicatePost(Cell cell) throws Exception {
        try (EndingServer first = server(cell, cell.end());
                EndingServer second = server(cell, End.NONE);
                TestedService users = TestedService.onRealTime()) {
            users.offer(first.instance("users").id("first").build());
            users.offer(second.instance("users").id("second").build());
            OkHttpClient client = client(users, cell.wire());
            assertThat(send(client, Client.OWN, Sent.GET)).isEqualTo("200");
            if (first.ending() == 2) {
                users.pool().evictAll();
                assertThat(send(client, Client.OWN, Sent.GET)).isEqualTo("200");
            }
            if (cell.end() == End.CLOSED) {
                assertThat(first.closed().await(SOON.toSeconds(), TimeUnit.SECONDS))
                        .isTrue();
                await().pollDelay(cell.after()).until(() -> true);
            }

            ServicePolicy patient = users.balancer.policy();
            if (cell.end() == End.SILENT) {
                users.balancer.setPolicy(
                        patient.toBuilder().attemptTimeout(cell.wire().patience).build());
            }

            // Both servers may have read the preceding GET, because a reset can overtake its response.
            int before = first.read() + second.read();

            String result = send(client, cell.client(), cell.sent());

            users.balancer.setPolicy(patient);
            int read = first.read() + second.read() - before;
            check(cell, result, read);
            assertThat(send(client, cell.client(), cell.sent())).isEqualTo("200");
        }
    }

    private static void check(Cell cell, String result, int read) {
        boolean refused = cell.end() == End.CLOSED_UNREAD && cell.wire().isHttp2();
        if (cell.sent() == Sent.GET) {
            assertThat(result).isIn("200", cell.end() == End.REQUEST_TIMEOUT ? "408" : "200");
        } else if (cell.end() == End.NONE || cell.hasEnded() || (refused && cell.sent() == Sent.POST)) {
            assertThat(result + ", read " + read).isEqualTo("200, read 1");
        } else if (cell.end() == End.REQUEST_TIMEOUT) {
            assertThat(result + ", read " + read).isEqualTo("408, read 1");
        } else if (refused && cell.client() == Client.JDK && result.equals("200")) {
            assertThat(read).isOne(); // javaHttpClient() can replay a small body of unknown length.
        } else {
            assertThat(read).isEqualTo(cell.end() == End.RESET_AFTER_READING ? 1 : 0);
            // A body that cannot be replayed may hit the closed connection before the client reads the rejection.
            String uncertain = "may have been processed";
            assertThat(result).containsAnyOf(uncertain, refused ? "REFUSED_STREAM" : uncertain);
        }
    }

    private static EndingServer server(Cell cell, End end) throws IOException {
        // The first TLS connection to an instance is opened before Rollcall knows that the instance speaks HTTP/1.1.
        // That connection is not reused for a second POST, so the test uses the next connection.
        return EndingServer.start(
                cell.wire().isHttp2(),
                cell.wire().secure ? certificate : null,
                end,
                cell.wire() == Wire.HTTP_1_TLS ? 2 : 1);
    }

    private static OkHttpClient client(TestedService users, Wire wire) {
        List<Protocol> protocols =
                wire == Wire.HTTP_2_TLS ? List.of(Protocol.HTTP_2, Protocol.HTTP_1_1) : List.of(wire.protocol);
        return users.client()
                .newBuilder()
                .protocols(protocols)
                .sslSocketFactory(certificate.context().getSocketFactory(), certificate.trust())
                .build();
    }

    /** Returns the response status or the exception, as a string. */
    private static String send(OkHttpClient client, Client through, Sent sent) throws InterruptedException {
        try {
            return Integer.toString(through == Client.OWN ? sendWithOkHttp(client, sent) : jdk(client, sent));
        } catch (IOException e) {
            return e.toString();
        }
    }

    private static int sendWithOkHttp(OkHttpClient client, Sent sent) throws IOException {
        try (Response response = client.newCall(
                        switch (sent) {
                            case GET -> TestedService.request().build();
                            case POST -> TestedService.post("order");
                            case ONE_SHOT_POST ->
                                TestedService.request()
                                        .post(new TestedService.OneShot())
                                        .build();
                        })
                .execute()) {
            return response.code();
        }
    }

    private static int jdk(OkHttpClient client, Sent sent) throws IOException, InterruptedException {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create("http://users/"));
        switch (sent) {
            case GET -> request.GET();
            case POST -> request.POST(BodyPublishers.ofString("order"));
            case ONE_SHOT_POST ->
                request.POST(BodyPublishers.ofInputStream(() -> new ByteArrayInputStream(new byte[] {1})));
        }
        return BalancedHttpClient.over(client)
                .send(request.build(), BodyHandlers.discarding())
                .statusCode();
    }
}
