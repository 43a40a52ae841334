package io.rollcall.internal.jdkclient;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.sun.net.httpserver.HttpExchange;
import io.rollcall.Rollcall;
import io.rollcall.testing.HttpInstance;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.net.http.HttpResponse.BodySubscribers;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Sends the same request with the JDK's client, to a service, and to an external host. All results must be equal. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class JdkComparisonTest {
    private final HttpInstance server = HttpInstance.start("users", "u-1", JdkComparisonTest::respond);
    private final String address = server.instance().build().authority();
    private final Rollcall rollcall = Rollcall.builder()
            .registry("static:users=" + address)
            .outgoingCallsTimeout(Duration.ZERO)
            .build();
    private final HttpClient jdk = HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .followRedirects(HttpClient.Redirect.NORMAL)
            .build();

    private interface Scenario {
        Object run(HttpClient client, HttpRequest.Builder request) throws Exception;
    }

    @AfterAll
    void stop() {
        rollcall.close();
        server.close();
    }

    private static void respond(HttpExchange exchange) throws IOException {
        String path = exchange.getRequestURI().getPath();
        String body = new String(exchange.getRequestBody().readAllBytes(), UTF_8);
        int status = path.startsWith("/3") ? Integer.parseInt(path.substring(1)) : 200;
        exchange.getResponseHeaders().set("Location", "/");
        exchange.getResponseHeaders().set("X-Name", new String("Zoë".getBytes(UTF_8), ISO_8859_1));
        if (path.equals("/stored")) {
            exchange.getResponseHeaders().set("Content-Encoding", "gzip");
        }
        String encodings = exchange.getRequestHeaders().getFirst("Accept-Encoding");
        HttpInstance.sendResponse(exchange, status, exchange.getRequestMethod() + " " + encodings + " " + body);
    }

    @Test
    void neitherRequestsNorDecodesCompression() throws Exception {
        assertSameResult("/stored", (client, request) -> {
            HttpResponse<String> response = client.send(request.build(), BodyHandlers.ofString());
            return List.of(response.body(), response.headers().allValues("Content-Encoding"));
        });
    }

    @Test
    void readsResponseHeadersAsLatin1() throws Exception {
        assertSameResult(
                "/",
                (client, request) -> client.send(request.build(), BodyHandlers.discarding())
                        .headers()
                        .allValues("X-Name"));
    }

    @ParameterizedTest
    @CsvSource({"PUT, 301", "PUT, 302", "PUT, 303", "PATCH, 302", "POST, 301", "POST, 302", "POST, 307", "PUT, 308"})
    void redirectKeepsOrChangesMethod(String method, int status) throws Exception {
        assertSameResult(
                "/" + status,
                (client, request) -> client.send(
                                request.method(method, BodyPublishers.ofString("order"))
                                        .build(),
                                BodyHandlers.ofString())
                        .body());
    }

    @Test
    void sendsQueryMethodWithoutBody() throws Exception {
        assertSameResult(
                "/",
                (client, request) -> client.send(
                                request.method("QUERY", BodyPublishers.noBody()).build(), BodyHandlers.ofString())
                        .body());
    }

    @Test
    void wrapsUncheckedFailureOfBodyHandler() throws Exception {
        assertSameResult(
                "/",
                (client, request) -> catchThrowable(() -> client.send(
                                request.build(),
                                info -> BodySubscribers.mapping(BodySubscribers.ofString(UTF_8), json -> {
                                    throw new UncheckedIOException(new IOException("not JSON"));
                                })))
                        .getClass());
    }

    private void assertSameResult(String path, Scenario scenario) throws Exception {
        Object expected = scenario.run(jdk, requestTo(address + path));

        assertThat(scenario.run(rollcall.javaHttpClient(), requestTo("users" + path)))
                .as("service")
                .isEqualTo(expected);
        assertThat(scenario.run(rollcall.javaHttpClient(), requestTo(address + path)))
                .as("external host")
                .isEqualTo(expected);
    }

    private static HttpRequest.Builder requestTo(String target) {
        return HttpRequest.newBuilder(URI.create("http://" + target));
    }
}
