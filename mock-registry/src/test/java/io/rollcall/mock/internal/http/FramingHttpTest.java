package io.rollcall.mock.internal.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.mock.MockRegistry;
import io.rollcall.mock.instance.RegistrationRequest;
import java.io.IOException;
import java.net.SocketException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that a request with ambiguous framing gets an error response, and that no further input is processed. */
@Isolated("reads what the process prints")
class FramingHttpTest {
    private static final String BODY = "{\"serviceName\":\"orders\",\"ip\":\"10.0.0.1\",\"port\":1}";
    private static final String HEAD =
            "POST /services/register HTTP/1.1\r\nHost: localhost\r\nContent-Type: application/json\r\n";
    private static final String CHUNKED = HEAD + "Transfer-Encoding: chunked\r\n\r\n";
    private static final String NEXT_REQUEST = "GET /readyz HTTP/1.1\r\nHost: localhost\r\n\r\n";
    private static final String BAD_REQUEST = "HTTP/1.1 400 Bad Request";

    @AutoClose
    private final MockRegistry registry = MockRegistry.start();

    @ParameterizedTest
    @ValueSource(
            strings = {
                "z\r\n",
                "-1\r\n",
                "+1\r\n",
                "0x1\r\n",
                " 1\r\n{",
                "\r\n\r\n",
                "1 1\r\n{\r\n",
                "1\n{\r\n",
                "1\r{\r\n",
                "1;a\nb\r\n{\r\n",
                "1\r\nxx\r\n",
                "1\r\n{\n",
                "0\r\nno colon\r\n\r\n",
                "0\r\n: no name\r\n\r\n",
                "0\r\n folded: a\r\n\r\n",
                "0\r\na: b\n\r\n",
                "0\r\n\n",
            })
    void rejectsMalformedChunks(String chunks) throws IOException {
        try (RawConnection connection = RawConnection.to(registry.port())) {
            connection.send(CHUNKED + chunks + NEXT_REQUEST);

            assertThat(connection.readLine()).isEqualTo(BAD_REQUEST);
            assertThat(connection.readRemaining())
                    .contains("urn:rollcall:problem:malformed-body")
                    .doesNotContain("HTTP/1.1 200");
        }
        assertThat(registry.services()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "zz\r\n",
                "0\r\nno colon\r\n\r\n",
                "ffffff\r\n",
            })
    void rejectsBodyThatBreaksMidwayOnce(String malformedChunk) throws IOException {
        List<String> logs = captureLogs(() -> {
            try (RawConnection connection = RawConnection.to(registry.port())) {
                connection.send(HEAD + "Expect: 100-continue\r\nTransfer-Encoding: chunked\r\n\r\n");
                assertThat(connection.readLine()).isEqualTo("HTTP/1.1 100 Continue");
                assertThat(connection.readLine()).isEmpty();
                connection.send(Integer.toHexString(BODY.length()) + "\r\n" + BODY + "\r\n" + malformedChunk);

                assertThat(connection.readLine()).startsWith("HTTP/1.1 4");
                assertThat(connection.readRemaining()).doesNotContain("HTTP/1.1 ");
            }
        });

        assertThat(registry.services()).isEmpty();
        assertThat(logs).isEmpty();
    }

    @Test
    void rejectsTruncatedBodyWithCompleteJson() throws IOException {
        for (int i = 0; i < 300; i++) {
            try (RawConnection connection = RawConnection.to(registry.port())) {
                connection.send(HEAD + "Expect: 100-continue\r\nContent-Length: " + (BODY.length() + 9) + "\r\n\r\n");
                assertThat(connection.readLine()).isEqualTo("HTTP/1.1 100 Continue");
                assertThat(connection.readLine()).isEmpty();
                connection.send(BODY);
                connection.socket().shutdownOutput();

                assertThat(connection.readLine()).isEqualTo(BAD_REQUEST);
            }
        }
        assertThat(registry.services()).isEmpty();
    }

    @Test
    void disconnectDuringBodyCausesNoServerError() throws IOException {
        List<String> logs = captureLogs(() -> {
            for (int i = 0; i < 200; i++) {
                try (RawConnection connection = RawConnection.to(registry.port())) {
                    connection.send(HEAD + "Content-Length: 100\r\n\r\n{");
                    connection.socket().setSoLinger(true, 0);
                }
            }
            assertThat(statusOf(NEXT_REQUEST)).isEqualTo("HTTP/1.1 200 OK");
        });

        assertThat(logs).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {5_000, 2_000_000})
    void rejectsLongExtensionsAndTrailersWithoutLogging(int length) throws IOException {
        List<String> logs = captureLogs(() -> {
            assertThat(statusOf(CHUNKED + "1;" + "x".repeat(length) + "\r\n{\r\n0\r\n\r\n"))
                    .isEqualTo(BAD_REQUEST);
            assertThat(statusOf(CHUNKED + "0\r\nX: " + "x".repeat(length) + "\r\n\r\n"))
                    .isEqualTo(BAD_REQUEST);
        });

        assertThat(logs).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"186a0", "ffffff", "7fffffffffffffff", "ffffffffffffffff", "10000000000000005"})
    void rejectsOversizedChunkWithoutLogging(String size) throws IOException {
        List<String> logs = captureLogs(() -> assertThat(statusOf(CHUNKED + size + "\r\n" + "x".repeat(100_000)))
                .isEqualTo("HTTP/1.1 413 Request Entity Too Large"));

        assertThat(logs).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"Transfer-Encoding: chunked\r\n\r\nffffff\r\n", "Content-Length: 16777215\r\n\r\n"})
    void boundsAndDoesNotLogRequestThatUndertowRejects(String start) throws IOException {
        List<String> logs = captureLogs(() -> {
            try (RawConnection connection = RawConnection.to(registry.port())) {
                connection.send(HEAD + "Host: localhost\r\n" + start);
                assertThat(connection.isClosedWithin(16_000_000)).isTrue();
            }
        });

        assertThat(logs).isEmpty();
    }

    @Test
    void doesNotLogMalformedTrailersOfRejectedRequest() throws IOException {
        List<String> logs = captureLogs(() -> assertThat(
                        statusOf(HEAD + "Host: localhost\r\nTransfer-Encoding: chunked\r\n\r\n0\r\n\u00ff: a\r\n\r\n"))
                .isEmpty());

        assertThat(logs).isEmpty();
    }

    @Test
    void acceptsAllValidChunkFormats() throws IOException {
        String chunks = "A;name=value;other=\"a;b\"\r\n" + BODY.substring(0, 10) + "\r\n0000" + "1 \t; x\r\n"
                + BODY.substring(10, 11) + "\r\n" + Integer.toHexString(BODY.length() - 11) + "\r\n"
                + BODY.substring(11) + "\r\n000\r\nX-Checksum: 1\r\nContent-Length: 5\r\n\r\n";
        try (RawConnection connection = RawConnection.to(registry.port())) {
            connection.send(CHUNKED + chunks + NEXT_REQUEST);

            assertThat(connection.readLine()).isEqualTo("HTTP/1.1 201 Created");
            connection.socket().shutdownOutput();
            assertThat(connection.readRemaining()).contains("HTTP/1.1 200 OK");
        }
        assertThat(registry.instances("orders")).hasSize(1);
    }

    @Test
    void drainsUnreadChunks() throws IOException {
        try (RawConnection connection = RawConnection.to(registry.port())) {
            connection.send(
                    "POST /nope HTTP/1.1\r\nHost: localhost\r\nTransfer-Encoding: chunked\r\n\r\n5\r\nhello\r\n");
            assertThat(connection.readLine()).isEqualTo("HTTP/1.1 404 Not Found");
            connection.send("0\r\n\r\n" + NEXT_REQUEST);
            connection.socket().shutdownOutput();

            assertThat(connection.readRemaining()).contains("HTTP/1.1 200 OK");
        }
    }

    @Test
    void closesConnectionOnMalformedUnreadChunks() throws IOException {
        List<String> logs = captureLogs(() -> {
            try (RawConnection connection = RawConnection.to(registry.port())) {
                connection.send("POST /nope HTTP/1.1\r\nHost: localhost\r\nTransfer-Encoding: chunked\r\n\r\nzz\r\n"
                        + NEXT_REQUEST);

                assertThat(connection.readLine()).isEqualTo("HTTP/1.1 404 Not Found");
                assertThat(connection.readRemaining()).doesNotContain("HTTP/1.1 200");
            }
        });

        assertThat(logs).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "xchunked",
                "identity",
                "gzip, chunked",
                "chunked, identity",
                "chunked, chunked",
                "chunked;q=1",
                "gzip",
                "",
                ",chunked"
            })
    void rejectsTransferEncodingsOtherThanChunked(String encoding) throws IOException {
        try (RawConnection connection = RawConnection.to(registry.port())) {
            connection.send(HEAD + "Transfer-Encoding: " + encoding + "\r\n\r\n0\r\n\r\n" + NEXT_REQUEST);

            assertThat(connection.readLine()).isEqualTo(BAD_REQUEST);
            assertThat(connection.readRemaining()).doesNotContain("HTTP/1.1 200");
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "Transfer-Encoding: chunked\r\nContent-Length: 5",
                "Content-Length: 5\r\nTransfer-Encoding: chunked",
                "Content-Length: 5\r\nContent-Length: 5",
                "Content-Length: 5\r\nContent-Length: 6",
                "Content-Length: 5, 5",
                "Content-Length: +5",
                "Content-Length: -5",
                "Content-Length: 0x5",
                "Content-Length : 5",
                "Transfer-Encoding : chunked",
                "Transfer-Encoding: chunked\r\nTransfer-Encoding: identity",
                "Transfer-Encoding: chunked\r\nTransfer-Encoding: chunked",
            })
    void rejectsConflictingLengths(String headers) throws IOException {
        try (RawConnection connection = RawConnection.to(registry.port())) {
            connection.send(HEAD + headers + "\r\n\r\n0\r\n\r\n" + NEXT_REQUEST);

            assertThat(connection.readLine()).isEqualTo(BAD_REQUEST);
            assertThat(connection.readRemaining()).doesNotContain("HTTP/1.1 200");
        }
    }

    @Test
    void http10HasNoChunks() throws IOException {
        try (RawConnection connection = RawConnection.to(registry.port())) {
            connection.send(
                    "POST /services/register HTTP/1.0\r\nTransfer-Encoding: chunked\r\n\r\n0\r\n\r\n" + NEXT_REQUEST);

            assertThat(connection.readLine()).isEqualTo("HTTP/1.0 400 Bad Request");
            assertThat(connection.readRemaining()).doesNotContain("HTTP/1.1 200");
        }
    }

    @Test
    void doesNotWaitForUnusedBody() throws IOException {
        try (MockRegistry shortTimeoutRegistry = MockRegistry.builder()
                        .requestTimeout(Duration.ofSeconds(1))
                        .start();
                RawConnection connection = RawConnection.to(shortTimeoutRegistry.port())) {
            shortTimeoutRegistry.register(
                    RegistrationRequest.of("orders", "10.0.0.1", 1).id("a").build());
            connection.send(
                    "DELETE /services/orders/instances/a HTTP/1.1\r\nHost: localhost\r\nContent-Length: 9\r\n\r\n");

            assertThat(connection.readLine()).isEqualTo("HTTP/1.1 204 No Content");
            assertThat(connection.readRemaining())
                    .as("until it is closed for its body")
                    .doesNotContain("HTTP/1.1 200");
        }
    }

    @Test
    void streamsEventsAfterPipelinedRequests() throws IOException {
        try (RawConnection connection = RawConnection.to(registry.port())) {
            connection.send(NEXT_REQUEST + NEXT_REQUEST
                    + "GET /services/events?service=orders HTTP/1.1\r\nHost: localhost\r\n\r\n" + NEXT_REQUEST);

            String line = connection.readLine();
            while (!line.startsWith("id: ")) {
                line = connection.readLine();
            }
            assertThat(connection.readLine()).isEqualTo("event: snapshot");
        }
    }

    @Test
    void truncatesLongPathInProblem() throws IOException {
        try (RawConnection connection = RawConnection.to(registry.port())) {
            connection.send("GET /" + "x".repeat(200_000) + " HTTP/1.1\r\nHost: localhost\r\n\r\n");
            connection.socket().shutdownOutput();

            assertThat(connection.readLine()).isEqualTo("HTTP/1.1 404 Not Found");
            assertThat(connection.readRemaining()).hasSizeLessThan(1_000).contains("path: there is nothing at /xxx");
        }
    }

    private String statusOf(String request) throws IOException {
        try (RawConnection connection = RawConnection.to(registry.port())) {
            try {
                connection.send(request);
            } catch (SocketException e) {
                // The response that was already sent is still readable.
            }
            return connection.readLine();
        }
    }

    private interface Action {
        void run() throws IOException;
    }

    private static List<String> captureLogs(Action action) throws IOException {
        try (LogCapture logs = LogCapture.start()) {
            action.run();
            return logs.messages();
        }
    }
}
