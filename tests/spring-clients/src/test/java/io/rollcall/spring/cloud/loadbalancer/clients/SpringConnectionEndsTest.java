package io.rollcall.spring.cloud.loadbalancer.clients;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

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
import org.junit.jupiter.api.Tag;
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
@ExtendWith(BalancedApps.Started.class)
class SpringConnectionEndsTest {
    private static final Duration SOON = Duration.ofSeconds(60);
    /** The timeout of a request on an unresponsive connection. */
    private static final Duration BOUND = Duration.ofSeconds(1);
    /** The time that a client's threads need to notice that the server has closed a connection. */
    private static final Duration NOTICED = Duration.ofMillis(100);

    private static final AtomicInteger SERVICES = new AtomicInteger();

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
        Sender over(RestClient.Builder blocking, WebClient.Builder reactive, Duration bound) {
            return switch (this) {
                case REST_CLIENT_OVER_JDK -> blocking(blocking, jdk(HttpClient.newHttpClient(), bound));
                case REST_CLIENT_OVER_APACHE -> blocking(blocking, apache(bound));
                case REST_CLIENT_OVER_NETTY -> blocking(blocking, new ReactorClientHttpRequestFactory(netty(bound, 1)));
                case REST_CLIENT_OVER_URL_CONNECTION -> blocking(blocking, urlConnection(bound));
                case WEB_CLIENT_OVER_NETTY -> reactive(reactive, new ReactorClientHttpConnector(netty(bound, 1)));
                case HTTP_2_REST_CLIENT_OVER_JDK ->
                    blocking(
                            blocking,
                            jdk(
                                    HttpClient.newBuilder()
                                            .sslContext(certificate.context())
                                            .build(),
                                    bound));
                case HTTP_2_WEB_CLIENT_OVER_NETTY ->
                    reactive(
                            reactive,
                            new ReactorClientHttpConnector(netty(bound, 2)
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

    private static ClientHttpRequestFactory jdk(HttpClient client, Duration bound) {
        JdkClientHttpRequestFactory factory = new JdkClientHttpRequestFactory(client);
        factory.setReadTimeout(bound);
        return factory;
    }

    private static ClientHttpRequestFactory apache(Duration bound) {
        HttpComponentsClientHttpRequestFactory factory =
                new HttpComponentsClientHttpRequestFactory(HttpClients.createDefault());
        factory.setReadTimeout(bound);
        return factory;
    }

    private static ClientHttpRequestFactory urlConnection(Duration bound) {
        SimpleClientHttpRequestFactory factory = new SimpleClientHttpRequestFactory();
        factory.setReadTimeout(bound);
        return factory;
    }

    /** @param connections the pool size; with 1, the second request waits for the first request's connection */
    private static reactor.netty.http.client.HttpClient netty(Duration bound, int connections) {
        return reactor.netty.http.client.HttpClient.create(
                        reactor.netty.resources.ConnectionProvider.create("ends", connections))
                .responseTimeout(bound);
    }

    private static Sender blocking(RestClient.Builder builder, ClientHttpRequestFactory factory) {
        RestClient client = builder.clone().requestFactory(factory).build();
        return (method, uri) -> {
            RestClient.RequestBodySpec request = client.method(method).uri(uri);
            if (method == HttpMethod.POST) {
                request.body("order");
            }
            return Objects.requireNonNull(request.exchange(
                    (sent, response) -> response.getStatusCode().value()));
        };
    }

    private static Sender reactive(WebClient.Builder builder, ClientHttpConnector connector) {
        WebClient client = builder.clone().clientConnector(connector).build();
        return (method, uri) -> {
            WebClient.RequestBodySpec request = client.method(method).uri(uri);
            if (method == HttpMethod.POST) {
                request.bodyValue("order");
            }
            Mono<Integer> status = request.exchangeToMono(response ->
                    response.releaseBody().thenReturn(response.statusCode().value()));
            return Objects.requireNonNull(status.block(SOON));
        };
    }

    record Cell(Client client, End end, HttpMethod method) {
        Duration bound() {
            return end == End.SILENT ? BOUND : SOON;
        }
    }

    /**
     * The result of a request.
     *
     * @param status the response status, or 0 if there was no response
     * @param read how often the server read the request
     */
    private record Result(int status, int read) {}

    @BeforeAll
    static void certify() throws Exception {
        certificate = Certificate.of("127.0.0.1");
    }

    static Stream<Cell> cells() {
        return Stream.of(Client.values())
                .flatMap(client -> Stream.of(End.values())
                        .flatMap(end -> Stream.of(HttpMethod.GET, HttpMethod.POST)
                                .map(method -> new Cell(client, end, method))))
                // Nothing is retried after a client's own timeout.
                .filter(cell -> cell.end() != End.SILENT || cell.method() == HttpMethod.POST)
                // On JDK 25, the JDK's client itself fails about 50% of these requests.
                .filter(cell -> cell.client() != Client.HTTP_2_REST_CLIENT_OVER_JDK || cell.end() != End.CLOSED_UNREAD)
                // Before JDK 24, the JDK's client fails the request in progress when it receives GOAWAY.
                .filter(cell -> cell.client() != Client.HTTP_2_REST_CLIENT_OVER_JDK || cell.end() != End.ANNOUNCED);
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("cells")
    @Tag("F60")
    void isAtLeastAsGoodAsWithoutRollcall(Cell cell) throws Exception {
        Result plain = plain(cell);
        Result balanced = balanced(cell);

        if (plain.status() == 200) {
            assertThat(balanced.status()).isEqualTo(200);
        }
        if (cell.method() == HttpMethod.POST) {
            assertThat(balanced.read()).isLessThanOrEqualTo(Math.max(1, plain.read()));
        }
    }

    private static Result plain(Cell cell) throws Exception {
        try (EndingServer server = start(cell)) {
            ServiceInstance at = server.instance("plain").build();
            URI uri = URI.create((at.secure() ? "https://" : "http://") + at.authority() + "/");
            return result(
                    cell, server, cell.client().over(RestClient.builder(), WebClient.builder(), cell.bound()), uri);
        }
    }

    private Result balanced(Cell cell) throws Exception {
        try (EndingServer server = start(cell)) {
            ServiceInstance at =
                    server.instance("ending-" + SERVICES.incrementAndGet()).build();
            apps.registry()
                    .register(RegistrationRequest.of(at.service(), at.host(), at.port())
                            .secure(at.secure())
                            .build());
            apps.rollcall(ClientKind.REST_TEMPLATE).service(at.service()).awaitInstances(1, SOON);
            Sender client = cell.client().over(apps.restClient(), apps.webClient(), cell.bound());
            return result(cell, server, client, URI.create("http://" + at.service() + "/"));
        }
    }

    private static EndingServer start(Cell cell) throws Exception {
        boolean http2 = cell.client().isHttp2();
        return EndingServer.start(http2, http2 ? certificate : null, cell.end(), 1);
    }

    /**
     * Returns the result of the second request on a connection. The first request makes the server end the connection.
     */
    private static Result result(Cell cell, EndingServer server, Sender client, URI uri) throws Exception {
        assertThat(client.send(HttpMethod.GET, uri)).isEqualTo(200);
        if (cell.end() == End.CLOSED) {
            assertThat(server.closed().await(SOON.toSeconds(), TimeUnit.SECONDS))
                    .isTrue();
            await().pollDelay(NOTICED).until(() -> true);
        }
        int status;
        try {
            status = client.send(cell.method(), uri);
        } catch (RuntimeException e) {
            status = 0;
        }
        return new Result(status, server.read() - 1);
    }
}
