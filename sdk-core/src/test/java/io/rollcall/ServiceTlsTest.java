package io.rollcall;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpsExchange;
import io.rollcall.call.AttemptSender;
import io.rollcall.call.CallRequest;
import io.rollcall.http.ServiceCallException;
import io.rollcall.registry.security.Tls;
import io.rollcall.testing.Certificate;
import io.rollcall.testing.HttpInstance;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import javax.net.ssl.SSLHandshakeException;
import javax.net.ssl.SSLPeerUnverifiedException;
import okhttp3.ConnectionPool;
import okhttp3.OkHttpClient;
import okhttp3.Request;
import okhttp3.Response;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the caller's TLS settings for services, against registry entries that claim otherwise. */
class ServiceTlsTest {
    private static final String USERS_ID = "spiffe://example.org/users";

    private final List<AutoCloseable> closeables = new ArrayList<>();

    @AfterEach
    void stop() throws Exception {
        for (AutoCloseable closeable : closeables) {
            closeable.close();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void allClientsPresentCertificateOnOneConnection(boolean separateAttempts) throws Exception {
        Certificate certificate = Certificate.shared("users");
        HttpInstance users = startSecureInstance(certificate);
        Rollcall rollcall = connect(
                entry(users, "secure=true"),
                builder -> builder.serviceTls(tls(certificate))
                        .defaultPolicy(
                                policy -> policy.attemptTimeout(separateAttempts ? Duration.ofMinutes(1) : null)));

        assertThat(call(rollcall.httpClient(), "https://users/")).isEqualTo("authenticated");
        assertThat(call(rollcall.httpClient(), "http://users/")).isEqualTo("authenticated");
        assertThat(call(rollcall.javaHttpClient(), "https://users/")).isEqualTo("authenticated");
        assertThat(users.connectionCount()).isOne();
    }

    @Test
    void overridesBaseClientOnlyForServices() throws Exception {
        Certificate serviceCertificate = Certificate.shared("users");
        Certificate partnerCertificate = Certificate.shared("127.0.0.1");
        Rollcall rollcall = connect(
                entry(startSecureInstance(serviceCertificate), "secure=true"),
                builder -> builder.serviceTls(tls(serviceCertificate)));
        HttpClient client = rollcall.javaHttpClient(base(partnerCertificate).build());

        assertThat(call(client, "https://users/")).isEqualTo("authenticated");
        assertThat(call(client, "https://" + authority(startSecureInstance(partnerCertificate))))
                .isEqualTo("authenticated");
    }

    @ParameterizedTest
    @CsvSource({"users, USERS", "users, *", "users.shop, users.shop"})
    void callsSecureServiceOverTlsWithoutSecureEntry(String service, String setting) throws Exception {
        Certificate certificate = Certificate.shared(service);
        Rollcall rollcall = connect(
                service + "=" + authority(startSecureInstance(certificate)),
                builder -> builder.serviceTls(tls(certificate))
                        .secureServices(setting)
                        .secureServices("billing"));

        assertThat(call(rollcall.httpClient(), "http://" + service)).isEqualTo("authenticated");
        assertThat(call(rollcall.javaHttpClient(), "https://" + service)).isEqualTo("authenticated");
    }

    @Test
    void namesSettingIfHttpsServiceIsNotListedAsSecure() {
        Rollcall rollcall = connect("users=127.0.0.1:1", builder -> builder.secureServices("billing"));

        assertThatThrownBy(() -> call(rollcall.httpClient(), "https://users/"))
                .hasMessageContainingAll("secureServices(\"users\")", "rollcall.service-tls.secure-services=users");
    }

    @Test
    void rejectsPatternAsSecureService() {
        assertThatThrownBy(() -> Rollcall.builder().secureServices("users-*"))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("users-*");
    }

    @ParameterizedTest
    @CsvSource({"users, false", "billing, true"})
    void givesAdviceIfCertificateIsRejected(String certifiedName, boolean trusted) {
        Certificate certificate = Certificate.shared(certifiedName);
        Rollcall rollcall = connect(
                entry(startSecureInstance(certificate), "secure=true"),
                builder -> trusted ? builder.serviceTls(tls(certificate)) : builder);

        assertThatThrownBy(() -> call(rollcall.httpClient(), "https://users/"))
                .hasMessageContaining("Next: check the trusted authorities and the expected name");
    }

    @Test
    void saysThatCertificateHasExpired() {
        Certificate certificate = Certificate.expired("users");
        Rollcall rollcall = connect(
                entry(startSecureInstance(certificate), "secure=true"),
                builder -> builder.serviceTls(tls(certificate)));

        assertThatThrownBy(() -> call(rollcall.httpClient(), "https://users/"))
                .hasMessageContainingAll("has expired", "Next: renew")
                .hasMessageNotContaining("authorities");
    }

    @Test
    void saysThatCertificateOfRegistryHasExpired() {
        Certificate certificate = Certificate.expired("127.0.0.1");
        try (Rollcall rollcall = Rollcall.builder()
                .registry("https://" + authority(startSecureInstance(certificate)))
                .registryTls(tls(certificate))
                .registryTimeout(Duration.ofMinutes(1))
                .build()) {
            assertThatThrownBy(rollcall::services)
                    .hasMessageContaining("expired certificate")
                    .hasMessageNotContaining("authority");
        }
    }

    @Test
    void otherHostsDoNotTrustAuthorityOfServices() {
        Certificate certificate = Certificate.shared("127.0.0.1");
        HttpInstance other = startSecureInstance(certificate);
        Rollcall rollcall = connect("users=127.0.0.1:1", builder -> builder.serviceTls(tls(certificate)));

        assertThatThrownBy(() -> call(rollcall.httpClient(), "https://" + authority(other)))
                .isInstanceOf(SSLHandshakeException.class);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void eitherSettingReplacesLenientVerifierOfBaseClient(boolean expectsName) {
        Certificate billing = Certificate.shared("billing");
        Rollcall rollcall = connect(
                entry(startSecureInstance(billing), "secure=true"),
                builder -> expectsName ? builder.expectedTlsName("{service}") : builder.serviceTls(tls(billing)));
        OkHttpClient lenientClient =
                base(billing).hostnameVerifier((host, session) -> true).build();

        assertThatThrownBy(() -> call(rollcall.httpClient(lenientClient), "https://users/"))
                .hasCauseInstanceOf(SSLPeerUnverifiedException.class);
    }

    @ParameterizedTest
    @ValueSource(strings = {"userservice", "user.service"})
    void nameFromEnvironmentVariableProtectsServiceWithDash(String spelling) {
        HttpInstance cleartext = startCleartextInstance();
        Rollcall rollcall = connect(
                "user-service=" + authority(cleartext), builder -> builder.expectedTlsName(spelling, "users.internal"));

        assertThatThrownBy(() -> call(rollcall.httpClient(), "http://user-service/"))
                .isInstanceOf(IOException.class);
        assertThat(cleartext.requests()).isEmpty();
    }

    @Test
    void registryChoosesNameUnlessCallerExpectsOne() throws Exception {
        Certificate certificate = Certificate.shared("billing");
        HttpInstance billing = startSecureInstance(certificate);
        String entry = entry(billing, "secure=true&tls.name=billing");
        Rollcall trustingCaller =
                connect(entry, builder -> builder.serviceTls(tls(certificate)).expectedTlsName("orders", "orders"));
        Rollcall strictCaller =
                connect(entry, builder -> builder.serviceTls(tls(certificate)).expectedTlsName("USERS", "{service}"));

        assertThatThrownBy(() -> call(strictCaller.httpClient(), "https://users/"))
                .hasCauseInstanceOf(SSLPeerUnverifiedException.class);
        assertThat(billing.requests()).isEmpty();
        assertThat(call(trustingCaller.httpClient(), "https://users/")).isEqualTo("authenticated");
    }

    @Test
    void nameOfServiceTakesPrecedenceOverDefaultAndRegistry() throws Exception {
        Certificate certificate = Certificate.shared("users.prod.internal");
        Rollcall rollcall = connect(
                entry(startSecureInstance(certificate), "secure=true&tls.name=billing"),
                builder -> builder.serviceTls(tls(certificate))
                        .expectedTlsName("users", "{service}.prod.internal")
                        .expectedTlsName("{service}.test.internal"));

        assertThat(call(rollcall.httpClient(), "https://users/")).isEqualTo("authenticated");
    }

    @ParameterizedTest
    @CsvSource({
        "spiffe://example.org/users, true",
        "spiffe://example.org/users users.internal, true",
        "spiffe://example.org/billing users, false",
        "spiffe://example.org/users/admin, false",
        "spiffe://example.org/Users, false",
        "spiffe://example.org/users spiffe://example.org/billing, false",
        "spiffe://example.org/users https://example.org/, false",
        "users, false"
    })
    @Tag("extended")
    void spiffeIdMustBeOnlyUriOfCertificate(String names, boolean accepted) throws Exception {
        Certificate certificate = Certificate.withNames(names.split(" "));
        Rollcall rollcall = connect(
                entry(startSecureInstance(certificate), "secure=true&tls.name=users"),
                builder -> builder.serviceTls(tls(certificate)).expectedTlsName("spiffe://example.org/{service}"));

        if (accepted) {
            assertThat(call(rollcall.httpClient(), "https://users/")).isEqualTo("authenticated");
        } else {
            assertThatThrownBy(() -> call(rollcall.httpClient(), "https://users/"))
                    .hasCauseInstanceOf(SSLPeerUnverifiedException.class);
        }
    }

    @Test
    void httpUrlReachesOnlySecureInstancesIfNameIsExpected() throws Exception {
        Certificate certificate = Certificate.shared("users");
        HttpInstance cleartext = startCleartextInstance();
        String entries = entry(startSecureInstance(certificate), "secure=true") + "," + authority(cleartext);
        Rollcall rollcall = connect(
                entries,
                builder -> builder.serviceTls(tls(certificate))
                        .expectedTlsName("{service}")
                        .defaultPolicy(policy -> policy.strategy("round-robin")));

        for (int i = 0; i < 4; i++) {
            assertThat(call(rollcall.javaHttpClient(), "http://users/")).isEqualTo("authenticated");
        }
        assertThat(rollcall.service("users").instances()).hasSize(2);
        assertThat(cleartext.requests()).isEmpty();
    }

    @Test
    void sendsNothingIfNoInstanceIsSecure() {
        HttpInstance cleartext = startCleartextInstance();
        OkHttpClient client = connect("users=" + authority(cleartext), builder -> builder.expectedTlsName(USERS_ID))
                .httpClient();

        assertThatThrownBy(() -> call(client, "http://users/"))
                .isInstanceOfSatisfying(
                        ServiceCallException.class,
                        e -> assertThat(e.reason()).isEqualTo(ServiceCallException.Reason.NO_INSTANCE));
        assertThat(cleartext.requests()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"billing", "spiffe://example.org/billing"})
    @Tag("extended")
    void callsThatExpectDifferentNamesShareNoConnection(String otherName) throws Exception {
        Certificate certificate = Certificate.withNames(USERS_ID, "users");
        HttpInstance users = startSecureInstance(certificate);
        OkHttpClient base = base(certificate).build();
        ConnectionPool pool = new ConnectionPool();
        closeables.add(pool::evictAll);
        List<OkHttpClient> clients = new ArrayList<>();
        for (String name : List.of("users", USERS_ID, otherName)) {
            Rollcall rollcall = connect(entry(users, "secure=true"), builder -> builder.expectedTlsName(name));
            // With an explicit proxy selector, nothing but the expected name distinguishes the clients.
            clients.add(rollcall.httpClient(base)
                    .newBuilder()
                    .connectionPool(pool)
                    .proxySelector(base.proxySelector())
                    .build());
        }

        call(clients.get(0), "https://users/");
        call(clients.get(1), "https://users/");

        assertThat(pool.connectionCount()).isEqualTo(2);
        assertThatThrownBy(() -> call(clients.get(2), "https://users/"))
                .hasCauseInstanceOf(SSLPeerUnverifiedException.class);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"", "*.internal", "{name}.internal", "https://users", "spiffe://example.org", "spiffe://a/b/"})
    void rejectsInvalidName(String name) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Rollcall.builder().expectedTlsName(name))
                .withMessageStartingWith("expectedTlsName: \"" + name + "\" (expected: a DNS name");
    }

    @Test
    void customClientGetsOnlySecureInstancesOfServiceWithExpectedName() throws Exception {
        Rollcall rollcall = connect(
                "Users=127.0.0.1:1,127.0.0.1:2?secure=true;billing=127.0.0.1:3;orders=127.0.0.1:4",
                builder -> builder.expectedTlsName("users", "users")
                        .expectedTlsName("billing", "billing")
                        .defaultPolicy(policy -> policy.strategy("round-robin")));
        CallRequest ping = CallRequest.idempotent("ping");
        AttemptSender<Integer> port = attempt -> attempt.instance().port();

        for (int i = 0; i < 4; i++) {
            assertThat(rollcall.service("Users").call(ping, port)).isEqualTo(2);
        }
        assertThatThrownBy(() -> rollcall.service("billing").call(ping, port))
                .hasMessageContaining("no eligible instance is registered as secure");
        assertThat(rollcall.service("orders").call(ping, port)).isEqualTo(4);
    }

    @ParameterizedTest
    @ValueSource(strings = {"users.v2", "Users.V2"})
    void dottedHostWithExpectedNameIsAService(String registeredName) throws Exception {
        Certificate certificate = Certificate.shared("users");
        Rollcall rollcall = connect(
                registeredName + "=" + authority(startSecureInstance(certificate)) + "?secure=true",
                builder -> builder.expectedTlsName("users.v2", "users"));
        Proxy proxy = new Proxy(
                Proxy.Type.HTTP,
                new InetSocketAddress(
                        "127.0.0.1", startCleartextInstance().instance().build().port()));

        assertThat(call(rollcall.httpClient(base(certificate).proxy(proxy).build()), "http://users.v2/"))
                .isEqualTo("authenticated");
    }

    @ParameterizedTest
    @CsvSource({
        "http://users/?http://orders/, 307",
        "http://users/?https://users/, 200",
        "http://users/?http://users/, 200",
        "https://users/?http://users/, 200",
        "http://orders/?http://users/, 401"
    })
    void judgesRedirectByUpgradedUrls(String url, int status) throws Exception {
        Certificate certificate = Certificate.shared("users");
        try (HttpInstance users = HttpInstance.secure("users", "u-1", certificate, ServiceTlsTest::redirectToQuery);
                HttpInstance orders = HttpInstance.start("orders", "o-1", ServiceTlsTest::redirectToQuery)) {
            Rollcall rollcall = connect(
                    entry(users, "secure=true") + ";orders=" + authority(orders),
                    builder -> builder.serviceTls(tls(certificate)).expectedTlsName("users", "users"));
            HttpRequest request = HttpRequest.newBuilder(URI.create(url))
                    .header("Authorization", "Bearer token")
                    .build();
            OkHttpClient strictClient =
                    rollcall.httpClient().newBuilder().followSslRedirects(false).build();

            assertThat(rollcall.javaHttpClient()
                            .send(request, BodyHandlers.discarding())
                            .statusCode())
                    .isEqualTo(status);
            assertThat(call(strictClient, url)).isEqualTo(status == 307 ? "moved" : "arrived");
        }
    }

    private static void redirectToQuery(HttpExchange exchange) throws IOException {
        String target = exchange.getRequestURI().getQuery();
        if (target == null) {
            HttpInstance.sendResponse(
                    exchange, exchange.getRequestHeaders().containsKey("Authorization") ? 200 : 401, "arrived");
        } else {
            exchange.getResponseHeaders().set("Location", target);
            HttpInstance.sendResponse(exchange, 307, "moved");
        }
    }

    private Rollcall connect(String entries, UnaryOperator<RollcallBuilder> settings) {
        Rollcall rollcall = settings.apply(
                        Rollcall.builder().registry("static:" + entries).outgoingCallsTimeout(Duration.ZERO))
                .build();
        closeables.add(rollcall);
        return rollcall;
    }

    private static String entry(HttpInstance instance, String claims) {
        return "users=" + authority(instance) + "?" + claims;
    }

    private static String authority(HttpInstance instance) {
        return instance.instance().build().authority();
    }

    private HttpInstance startSecureInstance(Certificate certificate) {
        HttpInstance instance = HttpInstance.secure("users", "u-1", certificate, exchange -> {
            ((HttpsExchange) exchange).getSSLSession().getPeerPrincipal();
            HttpInstance.sendResponse(exchange, 200, "authenticated");
        });
        closeables.add(instance);
        return instance;
    }

    private HttpInstance startCleartextInstance() {
        HttpInstance instance = HttpInstance.start("users", "cleartext");
        closeables.add(instance);
        return instance;
    }

    private static Tls tls(Certificate certificate) {
        return Tls.of(certificate.context(), certificate.trust());
    }

    private static OkHttpClient.Builder base(Certificate certificate) {
        return new OkHttpClient.Builder()
                .sslSocketFactory(certificate.context().getSocketFactory(), certificate.trust());
    }

    private static String call(OkHttpClient client, String url) throws IOException {
        try (Response response =
                client.newCall(new Request.Builder().url(url).build()).execute()) {
            return response.body().string();
        }
    }

    private static String call(HttpClient client, String url) throws Exception {
        return client.send(HttpRequest.newBuilder(URI.create(url)).build(), BodyHandlers.ofString())
                .body();
    }
}
