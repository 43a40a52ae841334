package io.rollcall.internal.jdkclient;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rollcall.internal.SdkRuntime;
import io.rollcall.internal.call.shared.CallConfig;
import io.rollcall.internal.okhttp.BalancedClients;
import io.rollcall.internal.okhttp.CallRuntime;
import io.rollcall.loadbalancer.LoadBalancer;
import io.rollcall.random.Randomness;
import io.rollcall.testing.HttpInstance;
import io.rollcall.time.TimeSource;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that the balanced client keeps the documented behavior of the JDK's client. */
class JdkBehaviourTest {
    @TempDir
    Path directory = Path.of("");

    private final LoadBalancer balancer = LoadBalancer.of("users");
    private final ScheduledExecutorService scheduler = Executors.newSingleThreadScheduledExecutor();
    private final BalancedClients clients = new BalancedClients(
            service -> balancer,
            CallRuntime.names(),
            new SdkRuntime(TimeSource.system(), Randomness.perThread(), scheduler, Runnable::run, Runnable::run),
            CallConfig.defaults(Thread::new));
    private final HttpClient client = BalancedHttpClient.wrap(clients.builtInClient());
    private final HttpInstance instance = HttpInstance.start("users", "u-1", exchange -> {
        String body = new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
        HttpInstance.sendResponse(
                exchange,
                200,
                exchange.getRequestMethod() + " " + exchange.getRequestHeaders().getFirst("Expect") + " " + body);
    });

    JdkBehaviourTest() {
        balancer.update(List.of(instance.instance().build()));
    }

    @AfterEach
    void tearDown() {
        clients.close();
        instance.close();
        scheduler.shutdownNow();
    }

    @Test
    void supportsStandardBodyHandlers() throws Exception {
        Path file = directory.resolve("body");

        assertThat(client.send(request().build(), BodyHandlers.ofFile(file)).body())
                .isEqualTo(file);
        assertThat(Files.readString(file)).isEqualTo("GET null ");
        assertThat(client.send(request().build(), BodyHandlers.discarding()).body())
                .isNull();
        assertThat(client.send(request().build(), BodyHandlers.ofByteArray()).body())
                .hasSize(9);
    }

    @Test
    void expectContinueIsSent() throws Exception {
        HttpRequest request = request()
                .expectContinue(true)
                .POST(BodyPublishers.ofString("order"))
                .build();

        assertThat(client.send(request, BodyHandlers.ofString()).body()).isEqualTo("POST 100-continue order");
    }

    @Test
    void versionOfTheRequestIsIgnored() throws Exception {
        HttpResponse<String> response =
                client.send(request().version(HttpClient.Version.HTTP_2).build(), BodyHandlers.ofString());

        assertThat(response.version()).isEqualTo(HttpClient.Version.HTTP_1_1);
        assertThat(response.sslSession()).isEmpty();
    }

    @Test
    void rejectsGetWithBody() {
        HttpRequest request =
                request().method("GET", BodyPublishers.ofString("query")).build();

        assertThatThrownBy(() -> client.send(request, BodyHandlers.ofString()))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("GET");
    }

    @ParameterizedTest
    @ValueSource(strings = {"/a/../b", "/a/.", "/%2E%2e/b", "/a/.%2e"})
    void rejectsPathThatOkHttpWouldNormalize(String path) {
        HttpRequest request =
                HttpRequest.newBuilder(URI.create("http://users" + path)).build();

        assertThatThrownBy(() -> client.send(request, BodyHandlers.ofString()))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContainingAll(path, "normalize()");
    }

    @ParameterizedTest
    @CsvSource(
            quoteCharacter = '"',
            value = {
                "/a%2Fb, /a%2Fb",
                "/a//b?x=%7C&&y, /a//b?x=%7C&&y",
                "/..a/b../...?a=../b, /..a/b../...?a=../b",
                "/f(x='1')?$filter=id%20eq%20'x', /f(x='1')?$filter=id%20eq%20%27x%27",
            })
    void targetIsSentAsWritten(String target, String expectedTarget) throws Exception {
        client.send(HttpRequest.newBuilder(URI.create("http://users" + target)).build(), BodyHandlers.discarding());

        assertThat(instance.requests())
                .singleElement()
                .satisfies(request -> assertThat(request.getRequestURI()).hasToString(expectedTarget));
    }

    @Test
    void reportsSettingsOfOkHttpClient() {
        assertThat(client.cookieHandler()).isEmpty();
        assertThat(client.authenticator()).isEmpty();
        assertThat(client.followRedirects()).isEqualTo(HttpClient.Redirect.NORMAL);
        assertThat(client.connectTimeout()).contains(Duration.ofSeconds(2));
        assertThat(client.executor()).isPresent();
        assertThatThrownBy(client::sslContext).isInstanceOf(UnsupportedOperationException.class);
        assertThatThrownBy(client::newWebSocketBuilder).isInstanceOf(UnsupportedOperationException.class);
    }

    @Test
    void neverInvokesPushPromiseHandler() {
        assertThat(client.sendAsync(request().build(), BodyHandlers.ofString(), (initiating, pushed, acceptor) -> {
                    throw new AssertionError("pushed: " + pushed);
                }))
                .succeedsWithin(Duration.ofSeconds(60))
                .extracting(HttpResponse::statusCode)
                .isEqualTo(200);
    }

    @Test
    void staysUsableAfterClose() throws Exception {
        if (((Object) client) instanceof AutoCloseable closeable) {
            closeable.close();
        }

        assertThat(client.send(request().build(), BodyHandlers.ofString()).statusCode())
                .isEqualTo(200);
    }

    @Test
    void wrapsExceptionOfBodyHandler() {
        assertThatThrownBy(() -> client.send(request().build(), info -> {
                    throw new IllegalStateException("no handler for " + info.statusCode());
                }))
                .isInstanceOf(IOException.class)
                .hasCauseInstanceOf(IllegalStateException.class)
                .hasMessage("no handler for 200");
    }

    @Test
    void callsOtherHostsDirectly() throws IOException, InterruptedException {
        URI directUri = URI.create("http://" + instance.instance().build().authority() + "/");

        assertThat(client.send(HttpRequest.newBuilder(directUri).build(), BodyHandlers.ofString())
                        .body())
                .isEqualTo("GET null ");
    }

    private static HttpRequest.Builder request() {
        return HttpRequest.newBuilder(URI.create("http://users/"));
    }
}
