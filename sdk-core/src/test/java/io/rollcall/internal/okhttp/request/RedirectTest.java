package io.rollcall.internal.okhttp.request;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import io.rollcall.http.ServiceCallException;
import io.rollcall.internal.jdkclient.BalancedHttpClient;
import io.rollcall.internal.okhttp.BalancedClients;
import io.rollcall.internal.okhttp.CallRuntime;
import io.rollcall.internal.okhttp.TestedService;
import io.rollcall.loadbalancer.LoadBalancer;
import io.rollcall.model.ServiceInstance;
import io.rollcall.testing.Certificate;
import io.rollcall.testing.HttpInstance;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.ConnectException;
import java.net.ProtocolException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import okhttp3.OkHttp;
import okhttp3.OkHttpClient;
import okhttp3.Request;
import okhttp3.Response;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests redirects that an instance sends. */
class RedirectTest {
    private final List<HttpInstance> servers = new ArrayList<>();
    private final List<String> attempts = new CopyOnWriteArrayList<>();
    private final LoadBalancer users = LoadBalancer.of("users");
    private final LoadBalancer orders = LoadBalancer.of("orders");
    private final Map<String, LoadBalancer> balancers = Map.of("users", users, "orders", orders);
    private final BalancedClients clients = new BalancedClients(
            service -> Objects.requireNonNull(balancers.get(service)),
            CallRuntime.names(),
            CallRuntime.real(),
            CallRuntime.config()
                    .withAttemptListener(a -> attempts.add(a.instance().id() + " " + a.kind() + " " + a.outcome())));

    @AfterEach
    void tearDown() {
        clients.close();
        servers.forEach(HttpInstance::close);
    }

    /** Fault: The target of a redirect fails, and the instance that sent the redirect is penalized (okhttp#5910). */
    @Test
    void redirectToAServiceIsBalanced() throws IOException {
        setInstances(users, startRedirector(302, "http://orders/7?full"));
        HttpInstance stoppedInstance = start("orders", "o-0", exchange -> {});
        stoppedInstance.close();
        HttpInstance liveInstance =
                start("orders", "o-1", exchange -> HttpInstance.sendResponse(exchange, 200, "order 7"));
        setInstances(orders, stoppedInstance, liveInstance);

        for (int i = 0; i < 4; i++) {
            try (Response response = call(get("http://users/orders/7"))) {
                assertThat(response.body().string()).isEqualTo("order 7");
                assertThat(response.request().url()).hasToString("http://orders/7?full");
                assertThat(response.request().tag(ServiceInstance.class).id()).isEqualTo("o-1");
                assertThat(Objects.requireNonNull(response.priorResponse()).code())
                        .isEqualTo(302);
                assertThat(response.priorResponse().header("Location")).isEqualTo("http://orders/7?full");
            }
        }

        assertThat(attempts)
                .filteredOn(a -> a.startsWith("u-1"))
                .containsExactlyElementsOf(Collections.nCopies(4, "u-1 FIRST SUCCESS"));
    }

    @Test
    void doesNotBlameInstanceIfRedirectTargetIsDown() {
        HttpInstance stoppedHost = start("closed", "c-1", exchange -> {});
        stoppedHost.close();
        setInstances(
                users,
                startRedirector(302, "http://" + authority(stoppedHost) + "/"),
                startRedirector(302, "http://127.0.0.1:1/"));

        for (int i = 0; i < 6; i++) {
            assertThatThrownBy(() -> call(get("http://users/"))).hasCauseInstanceOf(ConnectException.class);
        }

        assertThat(attempts).hasSize(6).allMatch(attempt -> attempt.endsWith("FIRST SUCCESS"));
    }

    @Test
    void followsNonAsciiLocation() throws IOException {
        setInstances(users, start("users", "u-1", exchange -> {
            boolean first = exchange.getRequestURI().getPath().equals("/");
            exchange.getResponseHeaders().set("Location", "/caf\u00e9");
            HttpInstance.sendResponse(exchange, first ? 302 : 200, "coffee");
        }));

        try (Response response = call(get("http://users/"))) {
            assertThat(response.body().string()).isEqualTo("coffee");
        }
    }

    @Test
    void followsRedirectToOtherHost() throws IOException {
        HttpInstance otherHost =
                start("outside", "outside", exchange -> HttpInstance.sendResponse(exchange, 200, "outside"));
        setInstances(users, startRedirector(301, "http://" + authority(otherHost) + "/"));

        assertThat(fetchBody(get("http://users/"))).isEqualTo("outside");
    }

    @Test
    void rejectsRedirectFromOtherHostToService() {
        HttpInstance otherHost = startRedirector(302, "http://orders/7");
        setInstances(orders, start("orders", "o-1", exchange -> HttpInstance.sendResponse(exchange, 200, "order 7")));

        assertThatThrownBy(() -> call(get("http://" + authority(otherHost) + "/?token=secret")))
                .isInstanceOf(ProtocolException.class)
                .hasMessageContaining("is an external host, so it may not redirect to the service orders")
                .hasMessageNotContaining("secret");
        assertThat(attempts).isEmpty();
    }

    @Test
    void failsOnRedirectLoop() {
        setInstances(users, startRedirector(302, "/again"));

        assertThatThrownBy(() -> call(get("http://users/")))
                .cause()
                .isInstanceOf(ProtocolException.class)
                .hasMessage("Too many follow-up requests: 21");

        assertThat(attempts).containsExactlyElementsOf(Collections.nCopies(21, "u-1 FIRST SUCCESS"));
        assertThat(inFlight(users)).isZero();
    }

    @Test
    void followsHttpsRedirectOnlyToSecureInstance() throws Exception {
        Certificate certificate = Certificate.shared("users");
        HttpInstance plainInstance = startRedirector(302, "https://users/");
        setInstances(users, plainInstance);

        assertThatThrownBy(() -> call(get("http://users/")))
                .isInstanceOf(ServiceCallException.class)
                .hasMessageContaining("no eligible instance is registered as secure");
        assertThat(attempts).containsExactly("u-1 FIRST SUCCESS");

        HttpInstance secureInstance = HttpInstance.secure("users", "u-2", certificate);
        servers.add(secureInstance);
        users.update(List.of(
                plainInstance.instance().build(),
                secureInstance.instance().secure(true).build()));
        OkHttpClient tlsClient = clients.newBalancedClient(new OkHttpClient.Builder()
                .sslSocketFactory(certificate.context().getSocketFactory(), certificate.trust())
                .build());
        for (int i = 0; i < 4; i++) {
            try (Response response = tlsClient.newCall(get("http://users/")).execute()) {
                assertThat(response.body().string()).isEqualTo("u-2");
            }
        }
    }

    @ParameterizedTest(name = "{0}: {1}")
    @CsvSource({"307, POST order", "308, POST order", "302, 'GET '", "303, 'GET '"})
    void keepsMethodAndBodyOnlyFor307And308(int status, String expected) throws IOException {
        setInstances(users, startRedirector(status, "http://orders/"));
        setInstances(orders, start("orders", "o-1", RedirectTest::echo));

        assertThat(fetchBody(get("http://users/")
                        .newBuilder()
                        .post(TestedService.post("order").body())
                        .build()))
                .isEqualTo(expected);
    }

    @ParameterizedTest
    @ValueSource(ints = {300, 301, 302, 303, 307, 308})
    void redirectsEachMethodLikePlainOkHttp(int status) throws IOException {
        HttpInstance target = start("orders", "o-1", RedirectTest::echo);
        HttpInstance redirector =
                startRedirector(status, "http://" + target.instance().build().authority());
        setInstances(users, redirector);
        OkHttpClient plainClient =
                new OkHttpClient.Builder().readTimeout(Duration.ofMinutes(1)).build();

        for (String method : List.of("POST", "PUT", "PATCH", "DELETE", "QUERY", "PROPFIND", "REPORT")) {
            Request request = TestedService.request()
                    .method(method, TestedService.post("order").body())
                    .build();
            Request plainRequest = request.newBuilder()
                    .url("http://" + redirector.instance().build().authority())
                    .build();
            try (Response plainResponse = plainClient.newCall(plainRequest).execute()) {
                // OkHttp 5.4 still turns a QUERY into a GET. Rollcall follows the newer rule with every version.
                boolean losesQuery = OkHttp.VERSION.startsWith("5.4.") && method.equals("QUERY") && status < 303;
                assertThat(fetchBody(request))
                        .as(method)
                        .isEqualTo(
                                losesQuery
                                        ? "QUERY order"
                                        : plainResponse.body().string());
            }
        }
    }

    @Test
    void oneShotBodyIsNotRedirected() throws IOException {
        setInstances(users, startRedirector(307, "http://orders/"));
        HttpInstance order = start("orders", "o-1", RedirectTest::echo);
        setInstances(orders, order);

        try (Response response = call(get("http://users/")
                .newBuilder()
                .post(new TestedService.OneShotBody())
                .build())) {
            assertThat(response.code()).isEqualTo(307);
            assertThat(response.header("Location")).isEqualTo("http://orders/");
        }
        assertThat(order.requests()).isEmpty();
    }

    @Test
    void credentialsDoNotGoToAnotherService() throws IOException {
        setInstances(users, startRedirector(302, "http://orders/"));
        HttpInstance order = start("orders", "o-1", RedirectTest::echo);
        setInstances(orders, order);

        fetchBody(get("http://users/")
                .newBuilder()
                .header("Authorization", "secret")
                .build());

        assertThat(order.requests().get(0).getRequestHeaders()).doesNotContainKey("Authorization");
    }

    @Test
    void returnsRedirectIfFollowingIsDisabled() throws IOException {
        setInstances(users, startRedirector(302, "http://orders/"));
        OkHttpClient client =
                clients.builtInClient().newBuilder().followRedirects(false).build();

        try (Response response = client.newCall(get("http://users/")).execute()) {
            assertThat(response.code()).isEqualTo(302);
            assertThat(response.header("Location")).isEqualTo("http://orders/");
        }
    }

    @Test
    void jdkClientFollowsRedirectToService() throws Exception {
        setInstances(users, startRedirector(302, "http://orders/7"));
        setInstances(orders, start("orders", "o-1", exchange -> HttpInstance.sendResponse(exchange, 200, "order 7")));

        HttpResponse<String> response = BalancedHttpClient.wrap(clients.builtInClient())
                .send(HttpRequest.newBuilder(URI.create("http://users/")).build(), BodyHandlers.ofString());

        assertThat(response.body()).isEqualTo("order 7");
        assertThat(response.uri()).isEqualTo(URI.create("http://orders/7"));
        assertThat(response.previousResponse()).map(HttpResponse::statusCode).contains(302);
    }

    @ParameterizedTest
    @CsvSource({"POST, 307", "POST, 308", "PUT, 302"})
    void jdksClientThrowsIfRedirectNeedsConsumedBody(String method, int status) {
        setInstances(users, startUploadRedirector(status));

        assertThatThrownBy(() -> upload(clients.builtInClient(), method))
                .isInstanceOfSatisfying(
                        ServiceCallException.class,
                        e -> assertThat(e.mayHaveBeenProcessed()).isTrue())
                .hasMessageContaining("redirects to http://orders/files, but")
                .hasMessageNotContaining("secret");
    }

    @Test
    void jdksClientThatFollowsNoRedirectsReturnsRedirectOfUpload() throws Exception {
        setInstances(users, startUploadRedirector(307));

        assertThat(upload(
                        clients.builtInClient()
                                .newBuilder()
                                .followRedirects(false)
                                .build(),
                        "POST"))
                .isEqualTo(307);
    }

    @Test
    void jdksClientFollowsRedirectThatNeedsNoBody() throws Exception {
        setInstances(users, startUploadRedirector(303));
        setInstances(orders, start("orders", "o-1", RedirectTest::echo));

        assertThat(upload(clients.builtInClient(), "POST")).isEqualTo(200);
    }

    private HttpInstance startUploadRedirector(int status) {
        return start("users", "u-1", exchange -> {
            exchange.getRequestBody().readAllBytes();
            exchange.getResponseHeaders().set("Location", "http://me:secret@orders/files?token=secret");
            HttpInstance.sendResponse(exchange, status, "");
        });
    }

    /** Sends a stream that is too large to be recorded, and returns the status. */
    private static int upload(OkHttpClient client, String method) throws Exception {
        InputStream stream = new ByteArrayInputStream(new byte[2 << 20]);
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://users/"))
                .method(method, BodyPublishers.ofInputStream(() -> stream))
                .build();
        return BalancedHttpClient.wrap(client)
                .send(request, BodyHandlers.discarding())
                .statusCode();
    }

    private static void echo(HttpExchange exchange) throws IOException {
        String body = new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
        HttpInstance.sendResponse(exchange, 200, exchange.getRequestMethod() + " " + body);
    }

    private HttpInstance startRedirector(int status, String location) {
        return start("users", "u-" + (servers.size() + 1), exchange -> {
            exchange.getResponseHeaders().set("Location", location);
            HttpInstance.sendResponse(exchange, status, "");
        });
    }

    private HttpInstance start(String service, String id, HttpHandler handler) {
        HttpInstance instance = HttpInstance.start(service, id, handler);
        servers.add(instance);
        return instance;
    }

    private static void setInstances(LoadBalancer balancer, HttpInstance... instances) {
        balancer.update(
                List.of(instances).stream().map(i -> i.instance().build()).toList());
    }

    private static String authority(HttpInstance instance) {
        return instance.instance().build().authority();
    }

    private static int inFlight(LoadBalancer balancer) {
        return balancer.explain(io.rollcall.model.RequestContext.empty()).candidates().stream()
                .mapToInt(c -> Integer.parseInt(c.stats().replaceAll(".*?(\\d+) in flight.*", "$1")))
                .sum();
    }

    private static Request get(String url) {
        return new Request.Builder().url(url).build();
    }

    private Response call(Request request) throws IOException {
        return clients.builtInClient().newCall(request).execute();
    }

    private String fetchBody(Request request) throws IOException {
        try (Response response = call(request)) {
            return response.body().string();
        }
    }
}
