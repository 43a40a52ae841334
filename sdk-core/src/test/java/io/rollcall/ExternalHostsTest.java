package io.rollcall;

import static io.rollcall.testing.process.TestTimeouts.AWAIT_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import io.rollcall.testing.Certificate;
import io.rollcall.testing.HttpInstance;
import io.rollcall.testing.LongTimeouts;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ProxySelector;
import java.net.URI;
import java.net.UnknownHostException;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.function.UnaryOperator;
import okhttp3.Dns;
import okhttp3.OkHttpClient;
import okhttp3.Request;
import okhttp3.Response;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that calls to external hosts and calls to services stay apart. DNS knows no name. */
class ExternalHostsTest {
    private static final String SERVICE = "orders.prod";

    private final HttpInstance externalHost = HttpInstance.start("external", "e-1", ExternalHostsTest::redirectToQuery);
    private final String externalUrl =
            "http://" + externalHost.instance().build().authority() + "/";
    private HttpInstance instance;
    private OkHttpClient base;
    private Rollcall rollcall;

    @BeforeEach
    void start() throws Exception {
        Certificate certificate = Certificate.shared(SERVICE);
        instance = HttpInstance.secure(SERVICE, "o-1", certificate, ExternalHostsTest::redirectToQuery);
        base = new OkHttpClient.Builder()
                .connectTimeout(AWAIT_TIMEOUT)
                .readTimeout(AWAIT_TIMEOUT)
                .sslSocketFactory(certificate.context().getSocketFactory(), certificate.trust())
                .dns(host -> {
                    if (host.equals("127.0.0.1")) {
                        return Dns.SYSTEM.lookup(host);
                    }
                    throw new UnknownHostException(host + ": not in DNS");
                })
                .build();
    }

    @AfterEach
    void stop() {
        rollcall.close();
        instance.close();
        externalHost.close();
    }

    @Test
    void failedDnsLookupDoesNotMakeHttpsHostAService() {
        connect(builder -> builder);

        assertThatThrownBy(() -> get("https://orders.prod/")).hasMessage("orders.prod: not in DNS");
    }

    @Test
    void watchedServiceDoesNotTakeOverHttpsHost() throws IOException {
        connect(builder -> builder);
        get("http://orders.prod/");
        rollcall.service("localhost");

        assertThatThrownBy(() -> get("https://orders.prod/"))
                .isInstanceOf(UnknownHostException.class)
                .hasMessageContaining("prefetch(\"orders.prod\")");
        assertThat(rollcall.serviceOf(URI.create("https://orders.prod/"))).isEmpty();
        assertThat(rollcall.serviceOf(URI.create("https://localhost/"))).isEmpty();
        assertThat(instance.requests()).hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"prefetch", "secureServices", "expectedTlsName"})
    void declaredHttpsHostIsAService(String setting) throws IOException {
        connect(builder -> switch (setting) {
            case "prefetch" -> builder.prefetch(SERVICE);
            case "secureServices" -> builder.secureServices(SERVICE);
            default -> builder.expectedTlsName(SERVICE, SERVICE);
        });

        assertThat(get("https://orders.prod/").code()).isEqualTo(200);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "http://orders.prod/?/new",
                "http://orders.prod/?https://orders.prod/?/new",
                "http://users/?http://orders.prod/?/new",
                "http://orders.prod/?http://users/?https://orders.prod/new"
            })
    void undeclaredSecureServiceStaysAServiceDuringRedirects(String url) throws IOException {
        connect(builder -> builder.expectedTlsName(SERVICE));
        rollcall.service(SERVICE);
        base = base.newBuilder()
                .proxySelector(ProxySelector.of(new InetSocketAddress("127.0.0.1", 1)))
                .build();

        assertThat(get(url).request().url()).hasToString("https://orders.prod/new");
    }

    /** An interceptor that renews a token often repeats the response's request, whose scheme is the instance's. */
    @Test
    void requestOfResponseReachesTheServiceAgain() throws IOException {
        connect(builder -> builder);

        assertThat(send(get("http://orders.prod/").request()).code()).isEqualTo(200);
    }

    @Test
    void serviceRedirectsToExternalHttpsHostThatHasARegistryEntry() {
        connect(builder -> builder.expectedTlsName("users", SERVICE));
        rollcall.service(SERVICE);

        assertThatThrownBy(() -> get("http://users/?https://orders.prod/"))
                .hasRootCauseMessage("orders.prod: not in DNS");
    }

    @Test
    void externalHostCannotRedirectBackToService() {
        connect(builder -> builder);

        assertThatThrownBy(() -> get("http://orders.prod/?" + externalUrl + "?http://orders.prod/admin"))
                .hasMessageContaining("may not redirect to the service orders.prod");
        assertThat(instance.requests()).hasSize(1);
    }

    @Test
    void targetOfExternalRedirectIsNotLookedUpInRegistry() {
        connect(builder -> builder);
        HttpRequest request = HttpRequest.newBuilder(URI.create(externalUrl + "?http://orders.prod/"))
                .build();

        assertThatThrownBy(() -> rollcall.javaHttpClient(base).send(request, BodyHandlers.discarding()))
                .isInstanceOf(UnknownHostException.class);
        assertThat(instance.requests()).isEmpty();
    }

    private void connect(UnaryOperator<RollcallBuilder> settings) {
        String address = instance.instance().build().authority() + "?secure=true";
        rollcall = settings.apply(
                        LongTimeouts.builder().registry("static:orders.prod=" + address + ";users=" + address))
                .build();
    }

    private Response get(String url) throws IOException {
        return send(new Request.Builder().url(url).build());
    }

    private Response send(Request request) throws IOException {
        try (Response response = rollcall.httpClient(base).newCall(request).execute()) {
            return response;
        }
    }

    private static void redirectToQuery(HttpExchange exchange) throws IOException {
        String location = exchange.getRequestURI().getQuery();
        if (location != null) {
            exchange.getResponseHeaders().set("Location", location);
        }
        exchange.getResponseHeaders().set("Connection", "close"); // OkHttp could otherwise stay with the instance.
        HttpInstance.sendResponse(exchange, location == null ? 200 : 302, "");
    }
}
