package io.rollcall.spring.cloud.loadbalancer.clients;

import static io.rollcall.testing.process.RealTime.sleep;
import static io.rollcall.testing.process.TestTimeouts.AWAIT_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.mock.instance.RegistrationRequest;
import io.rollcall.model.ServiceInstance;
import io.rollcall.testing.Certificate;
import io.rollcall.testing.EndingServer;
import io.rollcall.testing.EndingServer.End;
import java.net.URI;
import java.net.http.HttpClient;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.apache.hc.client5.http.impl.classic.HttpClients;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.http.HttpMethod;
import org.springframework.http.client.ClientHttpRequestFactory;
import org.springframework.http.client.HttpComponentsClientHttpRequestFactory;
import org.springframework.http.client.JdkClientHttpRequestFactory;
import org.springframework.http.client.ReactorClientHttpRequestFactory;
import org.springframework.http.client.SimpleClientHttpRequestFactory;
import org.springframework.http.client.reactive.ClientHttpConnector;
import org.springframework.http.client.reactive.ReactorClientHttpConnector;
import org.springframework.web.client.RestClient;
import org.springframework.web.reactive.function.client.WebClient;
import reactor.core.publisher.Mono;
import reactor.netty.http.Http2SslContextSpec;
import reactor.netty.http.HttpProtocol;

/**
 * Tests requests whose connection closes. Rollcall does not manage the connections of Spring's clients, so each client
 * is compared with its unbalanced version. The balanced client must not send a POST more often, or fail a call that
 * otherwise succeeds.
 */
@ExtendWith(BalancedApps.Resolver.class)
class SpringConnectionEndsTest {
    /** The timeout of a request on an unresponsive connection. */
    private static final Duration READ_TIMEOUT = Duration.ofSeconds(1);
    /** The time that a client's threads need to notice that the server has closed a connection. */
    private static final Duration CLOSE_DETECTION_DELAY = Duration.ofMillis(100);

    private static final AtomicInteger SERVICE_COUNTER = new AtomicInteger();

    private static Certificate certificate;

    private final BalancedApps apps;

    SpringConnectionEndsTest(BalancedApps apps) {
        this.apps = apps;
    }

    enum Client {
        REST_CLIENT_OVER_JDK,
        REST_CLIENT_OVER_APACHE,
        REST_CLIENT_OVER_NETTY,
        REST_CLIENT_OVER_URL_CONNECTION,
        WEB_CLIENT_OVER_NETTY,
        HTTP_2_REST_CLIENT_OVER_JDK,
        HTTP_2_WEB_CLIENT_OVER_NETTY;

        boolean isHttp2() {
            return name().startsWith("HTTP_2");
        }

        /** Creates a client with its own connections. */
        Sender createSender(RestClient.Builder restBuilder, WebClient.Builder webBuilder, Duration timeout) {
            return switch (this) {
                case REST_CLIENT_OVER_JDK -> blockingSender(restBuilder, jdk(HttpClient.newHttpClient(), timeout));
                case REST_CLIENT_OVER_APACHE -> blockingSender(restBuilder, apache(timeout));
                case REST_CLIENT_OVER_NETTY ->
                    blockingSender(restBuilder, new ReactorClientHttpRequestFactory(netty(timeout, 1)));
                case REST_CLIENT_OVER_URL_CONNECTION -> blockingSender(restBuilder, urlConnection(timeout));
                case WEB_CLIENT_OVER_NETTY ->
                    reactiveSender(webBuilder, new ReactorClientHttpConnector(netty(timeout, 1)));
                case HTTP_2_REST_CLIENT_OVER_JDK ->
                    blockingSender(
                            restBuilder,
                            jdk(
                                    HttpClient.newBuilder()
                                            .sslContext(certificate.context())
                                            .build(),
                                    timeout));
                case HTTP_2_WEB_CLIENT_OVER_NETTY ->
                    reactiveSender(
                            webBuilder,
                            new ReactorClientHttpConnector(netty(timeout, 2)
                                    .protocol(HttpProtocol.H2)
                                    .secure(tls -> tls.sslContext(Http2SslContextSpec.forClient()
                                            .configure(context -> context.trustManager(certificate.trust()))))));
            };
        }
    }

    /** Returns the response's status. */
    private interface Sender {
        int send(HttpMethod method, URI uri);
    }

    private static ClientHttpRequestFactory jdk(HttpClient client, Duration timeout) {
        JdkClientHttpRequestFactory factory = new JdkClientHttpRequestFactory(client);
        factory.setReadTimeout(timeout);
        return factory;
    }

    private static ClientHttpRequestFactory apache(Duration timeout) {
        HttpComponentsClientHttpRequestFactory factory =
                new HttpComponentsClientHttpRequestFactory(HttpClients.createDefault());
        factory.setReadTimeout(timeout);
        return factory;
    }

    private static ClientHttpRequestFactory urlConnection(Duration timeout) {
        SimpleClientHttpRequestFactory factory = new SimpleClientHttpRequestFactory();
        factory.setReadTimeout(timeout);
        return factory;
    }

    /** @param connections the pool size; with 1, the second request waits for the first request's connection */
    private static reactor.netty.http.client.HttpClient netty(Duration timeout, int connections) {
        return reactor.netty.http.client.HttpClient.create(
                        reactor.netty.resources.ConnectionProvider.create("ends", connections))
                .responseTimeout(timeout);
    }

    private static Sender blockingSender(RestClient.Builder builder, ClientHttpRequestFactory factory) {
        RestClient client = builder.clone().requestFactory(factory).build();
        return (method, uri) -> {
            RestClient.RequestBodySpec request = client.method(method).uri(uri);
            if (method == HttpMethod.POST) {
                request.body("order");
            }
            return Objects.requireNonNull(request.exchange(
                    (sentRequest, response) -> response.getStatusCode().value()));
        };
    }

    private static Sender reactiveSender(WebClient.Builder builder, ClientHttpConnector connector) {
        WebClient client = builder.clone().clientConnector(connector).build();
        return (method, uri) -> {
            WebClient.RequestBodySpec request = client.method(method).uri(uri);
            if (method == HttpMethod.POST) {
                request.bodyValue("order");
            }
            Mono<Integer> status = request.exchangeToMono(response ->
                    response.releaseBody().thenReturn(response.statusCode().value()));
            return Objects.requireNonNull(status.block(AWAIT_TIMEOUT));
        };
    }

    record Cell(Client client, End end, HttpMethod method) {
        Duration timeout() {
            return end == End.SILENT ? READ_TIMEOUT : AWAIT_TIMEOUT;
        }
    }

    /**
     * The result of a request.
     *
     * @param status the response status, or 0 if there was no response
     * @param requestsRead how often the server read the request
     */
    private record Result(int status, int requestsRead) {}

    @BeforeAll
    static void createCertificate() throws Exception {
        certificate = Certificate.shared("127.0.0.1");
    }

    static Stream<Cell> cells() {
        return Stream.of(Client.values())
                .flatMap(client -> Stream.of(End.values())
                        .flatMap(end -> Stream.of(HttpMethod.GET, HttpMethod.POST)
                                .map(method -> new Cell(client, end, method))))
                // Nothing is retried after a client's own timeout.
                .filter(cell -> cell.end() != End.SILENT || cell.method() == HttpMethod.POST)
                // On JDK 25, the JDK's client itself fails about 50% of these requests.
                .filter(cell -> cell.client() != Client.HTTP_2_REST_CLIENT_OVER_JDK || cell.end() != End.CLOSED_UNREAD);
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("cells")
    void isAtLeastAsGoodAsWithoutRollcall(Cell cell) throws Exception {
        Result plainResult = runPlain(cell);
        Result balancedResult = runBalanced(cell);

        if (plainResult.status() == 200) {
            assertThat(balancedResult.status()).isEqualTo(200);
        }
        if (cell.method() == HttpMethod.POST) {
            assertThat(balancedResult.requestsRead()).isLessThanOrEqualTo(Math.max(1, plainResult.requestsRead()));
        }
    }

    private static Result runPlain(Cell cell) throws Exception {
        try (EndingServer server = start(cell)) {
            ServiceInstance instance = server.instance("plain").build();
            URI uri = URI.create((instance.secure() ? "https://" : "http://") + instance.authority() + "/");
            return sendTwoRequests(
                    cell,
                    server,
                    cell.client().createSender(RestClient.builder(), WebClient.builder(), cell.timeout()),
                    uri);
        }
    }

    private Result runBalanced(Cell cell) throws Exception {
        try (EndingServer server = start(cell)) {
            ServiceInstance instance = server.instance("ending-" + SERVICE_COUNTER.incrementAndGet())
                    .build();
            apps.registry()
                    .register(RegistrationRequest.of(instance.service(), instance.host(), instance.port())
                            .secure(instance.secure())
                            .build());
            apps.rollcall(ClientKind.REST_TEMPLATE).service(instance.service()).awaitInstances(1, AWAIT_TIMEOUT);
            Sender client = cell.client().createSender(apps.restClient(), apps.webClient(), cell.timeout());
            return sendTwoRequests(cell, server, client, URI.create("http://" + instance.service() + "/"));
        }
    }

    private static EndingServer start(Cell cell) throws Exception {
        boolean http2 = cell.client().isHttp2();
        return EndingServer.start(http2, http2 ? certificate : null, cell.end());
    }

    /**
     * Returns the result of the second request on a connection. The first request makes the server end the connection.
     */
    private static Result sendTwoRequests(Cell cell, EndingServer server, Sender client, URI uri) throws Exception {
        assertThat(client.send(HttpMethod.GET, uri)).isEqualTo(200);
        if (cell.end() == End.CLOSED) {
            assertThat(server.closed().await(AWAIT_TIMEOUT.toSeconds(), TimeUnit.SECONDS))
                    .isTrue();
            sleep(CLOSE_DETECTION_DELAY);
        }
        int status;
        try {
            status = client.send(cell.method(), uri);
        } catch (RuntimeException e) {
            status = 0;
        }
        return new Result(status, server.requestCount() - 1);
    }
}
