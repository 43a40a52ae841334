package io.rollcall.internal.okhttp;

import static io.rollcall.internal.call.RetryDecision.BODY_IS_CONSUMED;
import static io.rollcall.testing.process.RealTime.sleep;
import static io.rollcall.testing.process.TestTimeouts.AWAIT_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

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
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Checks how often a server reads a request whose connection closes, and what the caller receives. Covers every
 * combination of protocol, way of closing, kind of request and client.
 */
class ConnectionEndsTest {

    private static Certificate certificate;

    enum Wire {
        HTTP_1(Protocol.HTTP_1_1, false),
        HTTP_1_TLS(Protocol.HTTP_1_1, true),
        HTTP_2(Protocol.H2_PRIOR_KNOWLEDGE, false),
        HTTP_2_TLS(Protocol.HTTP_2, true);

        final Protocol protocol;
        final boolean secure;
        /** The timeout on an unresponsive connection. A retry over TLS must open a new connection within this time. */
        final Duration timeout;

        Wire(Protocol protocol, boolean secure) {
            this.protocol = protocol;
            this.secure = secure;
            this.timeout = Duration.ofMillis(secure ? 2_000 : 400);
        }

        boolean isHttp2() {
            return protocol != Protocol.HTTP_1_1;
        }
    }

    enum RequestKind {
        GET,
        POST,
        ONE_SHOT_POST
    }

    enum Client {
        OWN,
        JDK
    }

    /** @param delay the time between closing the connection and sending the request */
    record TestCase(Wire wire, End end, Duration delay, RequestKind kind, Client client) {
        /** Returns whether the client can detect the closed connection before it writes the request's first byte. */
        boolean hasEnded() {
            return end == End.CLOSED || end == End.ANNOUNCED;
        }

        @Override
        public String toString() {
            String timing = end == End.CLOSED ? " " + delay.toMillis() + " ms before" : "";
            return client + " " + kind + ", " + wire + " " + end + timing;
        }
    }

    @BeforeAll
    static void createCertificate() throws Exception {
        certificate = Certificate.of("users");
    }

    static Stream<TestCase> cases() {
        List<TestCase> cases = new ArrayList<>();
        for (Wire wire : Wire.values()) {
            for (RequestKind kind : RequestKind.values()) {
                for (Client client : Client.values()) {
                    for (End end : End.values()) {
                        cases.add(new TestCase(wire, end, Duration.ZERO, kind, client));
                    }
                    for (int millis : new int[] {50, 200}) {
                        cases.add(new TestCase(wire, End.CLOSED, Duration.ofMillis(millis), kind, client));
                    }
                }
            }
        }
        return cases.stream();
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("cases")
    void handlesClosedConnectionWithoutDuplicatePost(TestCase testCase) throws Exception {
        try (EndingServer first = server(testCase, testCase.end());
                EndingServer second = server(testCase, End.NONE);
                TestedService users = TestedService.onRealTime()) {
            users.addInstance(first.instance("users").id("first").build());
            users.addInstance(second.instance("users").id("second").build());
            OkHttpClient client = client(users, testCase.wire());
            assertThat(send(client, Client.OWN, RequestKind.GET)).isEqualTo("200");
            if (testCase.end() == End.CLOSED) {
                assertThat(first.closed().await(AWAIT_TIMEOUT.toSeconds(), TimeUnit.SECONDS))
                        .isTrue();
                sleep(testCase.delay());
            }

            ServicePolicy originalPolicy = users.balancer.policy();
            if (testCase.end() == End.SILENT) {
                users.balancer.setPolicy(originalPolicy.toBuilder()
                        .attemptTimeout(testCase.wire().timeout)
                        .build());
            }

            // Both servers may have read the preceding GET, because a reset can overtake its response.
            int previousReads = first.requestCount() + second.requestCount();

            String result = send(client, testCase.client(), testCase.kind());

            users.balancer.setPolicy(originalPolicy);
            int reads = first.requestCount() + second.requestCount() - previousReads;
            assertOutcome(testCase, result, reads);
            assertThat(send(client, testCase.client(), testCase.kind())).isEqualTo("200");
        }
    }

    private static void assertOutcome(TestCase testCase, String result, int reads) {
        boolean refused = testCase.end() == End.CLOSED_UNREAD && testCase.wire().isHttp2();
        if (testCase.kind() == RequestKind.GET) {
            assertThat(result).isIn("200", testCase.end() == End.REQUEST_TIMEOUT ? "408" : "200");
        } else if (testCase.end() == End.NONE
                || testCase.hasEnded()
                || (refused && testCase.kind() == RequestKind.POST)) {
            assertThat(result + ", read " + reads).isEqualTo("200, read 1");
        } else if (testCase.end() == End.REQUEST_TIMEOUT) {
            assertThat(result + ", read " + reads).isEqualTo("408, read 1");
        } else if (refused && testCase.client() == Client.JDK && result.equals("200")) {
            assertThat(reads).isOne(); // javaHttpClient() can replay a small body of unknown length.
        } else {
            assertThat(reads).isEqualTo(testCase.end() == End.RESET_AFTER_READING ? 1 : 0);
            // A body that cannot be replayed may hit the closed connection before the client reads the rejection.
            String uncertainMessage = "may have been processed";
            assertThat(result).containsAnyOf(uncertainMessage, refused ? BODY_IS_CONSUMED : uncertainMessage);
        }
    }

    private static EndingServer server(TestCase testCase, End end) throws IOException {
        return EndingServer.start(testCase.wire().isHttp2(), testCase.wire().secure ? certificate : null, end);
    }

    private static OkHttpClient client(TestedService users, Wire wire) {
        List<Protocol> protocols =
                wire == Wire.HTTP_2_TLS ? List.of(Protocol.HTTP_2, Protocol.HTTP_1_1) : List.of(wire.protocol);
        return users.clients.newBalancedClient(users.client()
                .newBuilder()
                .protocols(protocols)
                .sslSocketFactory(certificate.context().getSocketFactory(), certificate.trust())
                .build());
    }

    /** Returns the response status or the exception, as a string. */
    private static String send(OkHttpClient client, Client clientType, RequestKind kind) throws InterruptedException {
        try {
            return Integer.toString(
                    clientType == Client.OWN ? sendWithOkHttp(client, kind) : sendWithJdk(client, kind));
        } catch (IOException e) {
            return e.toString();
        }
    }

    private static int sendWithOkHttp(OkHttpClient client, RequestKind kind) throws IOException {
        try (Response response = client.newCall(
                        switch (kind) {
                            case GET -> TestedService.request().build();
                            case POST -> TestedService.post("order");
                            case ONE_SHOT_POST ->
                                TestedService.request()
                                        .post(new TestedService.OneShotBody())
                                        .build();
                        })
                .execute()) {
            return response.code();
        }
    }

    private static int sendWithJdk(OkHttpClient client, RequestKind kind) throws IOException, InterruptedException {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create("http://users/"));
        switch (kind) {
            case GET -> request.GET();
            case POST -> request.POST(BodyPublishers.ofString("order"));
            case ONE_SHOT_POST ->
                request.POST(BodyPublishers.ofInputStream(() -> new ByteArrayInputStream(new byte[] {1})));
        }
        return BalancedHttpClient.wrap(client)
                .send(request.build(), BodyHandlers.discarding())
                .statusCode();
    }
}
