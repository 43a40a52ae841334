package io.rollcall;

import static io.rollcall.testing.process.TestTimeouts.AWAIT_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.loadbalancer.policy.RetryPolicy;
import io.rollcall.registry.security.Tls;
import java.io.IOException;
import java.net.InetAddress;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import mockwebserver3.Dispatcher;
import mockwebserver3.MockResponse;
import mockwebserver3.MockWebServer;
import mockwebserver3.RecordedRequest;
import okhttp3.Handshake;
import okhttp3.Protocol;
import okhttp3.Request;
import okhttp3.RequestBody;
import okhttp3.Response;
import okhttp3.tls.HandshakeCertificates;
import okhttp3.tls.HeldCertificate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Replaces the certificate authority and both certificates while POSTs are running over ever new connections. */
class CertificateRotationTest {
    private static final int CALLS_PER_STEP = 5;

    @TempDir
    Path directory = Path.of("");

    private final HeldCertificate oldAuthority =
            new HeldCertificate.Builder().certificateAuthority(0).build();
    private final HeldCertificate newAuthority =
            new HeldCertificate.Builder().certificateAuthority(0).build();
    private final Queue<Exception> failures = new ConcurrentLinkedQueue<>();
    private final AtomicInteger okHttpCalls = new AtomicInteger();
    private final AtomicInteger jdkCalls = new AtomicInteger();
    private final AtomicBoolean running = new AtomicBoolean(true);
    private volatile HandshakeCertificates serverCertificates = server(oldAuthority, oldAuthority);

    @Test
    void losesNoCallWhileAuthorityAndCertificatesAreReplaced() throws Exception {
        writeTrustStore(oldAuthority);
        writeIdentity("old-orders", oldAuthority);
        try (MockWebServer users = startServer();
                Rollcall rollcall = connect(users)) {
            List<CompletableFuture<Void>> load = List.of(
                    keepCalling(() -> postWithOkHttp(rollcall), okHttpCalls),
                    keepCalling(() -> postWithJdk(rollcall), jdkCalls));
            try {
                rotate();
            } finally {
                running.set(false);
            }

            assertThat(load).allSatisfy(caller -> assertThat(caller).succeedsWithin(AWAIT_TIMEOUT));
            assertThat(failures).isEmpty();
            assertThat(users.getRequestCount()).isEqualTo(okHttpCalls.get() + jdkCalls.get());
            assertThat(List.of(postWithOkHttp(rollcall), postWithJdk(rollcall))).containsOnly("CN=new-orders");
        }
    }

    private void rotate() throws IOException {
        awaitCalls();
        writeTrustStore(oldAuthority, newAuthority);
        serverCertificates = server(oldAuthority, oldAuthority, newAuthority);
        awaitCalls();
        serverCertificates = server(newAuthority, oldAuthority, newAuthority);
        writeIdentity("new-orders", newAuthority);
        awaitCalls();
        writeTrustStore(newAuthority);
        serverCertificates = server(newAuthority, newAuthority);
        awaitCalls();
    }

    /** Waits for further calls of each client. No handshake that started before the last change is then in progress. */
    private void awaitCalls() {
        for (AtomicInteger calls : List.of(okHttpCalls, jdkCalls)) {
            int previousCalls = calls.get();
            await().until(() -> calls.get() >= previousCalls + CALLS_PER_STEP);
        }
    }

    private CompletableFuture<Void> keepCalling(Callable<String> call, AtomicInteger calls) {
        return CompletableFuture.runAsync(
                () -> {
                    while (running.get()) {
                        try {
                            call.call();
                        } catch (Exception e) {
                            failures.add(e);
                        }
                        calls.incrementAndGet();
                    }
                },
                task -> new Thread(task).start());
    }

    private MockWebServer startServer() throws IOException {
        MockWebServer server = new MockWebServer();
        server.useHttps(Tls.of(() -> serverCertificates.sslContext(), serverCertificates.trustManager())
                .socketFactory());
        server.setProtocols(List.of(Protocol.HTTP_1_1));
        server.requireClientAuth();
        server.setDispatcher(new Dispatcher() {
            @Override
            public MockResponse dispatch(RecordedRequest request) {
                Handshake handshake = Objects.requireNonNull(request.getHandshake());
                return new MockResponse.Builder()
                        .setHeader("Connection", "close")
                        .body(String.valueOf(handshake.peerPrincipal()))
                        .build();
            }
        });
        server.start(InetAddress.getByName("127.0.0.1"), 0);
        return server;
    }

    /** Connects without retries, which would hide a failed handshake. */
    private Rollcall connect(MockWebServer users) {
        return Rollcall.builder()
                .registry("static:users=127.0.0.1:" + users.getPort() + "?secure=true")
                .defaultPolicy(policy -> policy.retry(RetryPolicy.disabled()).timeout(AWAIT_TIMEOUT))
                .serviceTls(Tls.builder()
                        .trust(directory.resolve("ca.pem"))
                        .identity(directory.resolve("orders.pem"), directory.resolve("orders-key.pem"))
                        .build())
                .expectedTlsName("{service}")
                .build();
    }

    private static HandshakeCertificates server(HeldCertificate issuer, HeldCertificate... authorities) {
        HandshakeCertificates.Builder certificates =
                new HandshakeCertificates.Builder().heldCertificate(issueCertificate("users", issuer));
        Stream.of(authorities).forEach(authority -> certificates.addTrustedCertificate(authority.certificate()));
        return certificates.build();
    }

    private static HeldCertificate issueCertificate(String name, HeldCertificate issuer) {
        return new HeldCertificate.Builder()
                .commonName(name)
                .addSubjectAlternativeName(name)
                .signedBy(issuer)
                .build();
    }

    private void writeTrustStore(HeldCertificate... authorities) throws IOException {
        replace(
                "ca.pem",
                Stream.of(authorities).map(HeldCertificate::certificatePem).collect(Collectors.joining()));
    }

    private void writeIdentity(String name, HeldCertificate issuer) throws IOException {
        HeldCertificate certificate = issueCertificate(name, issuer);
        replace("orders.pem", certificate.certificatePem());
        replace("orders-key.pem", certificate.privateKeyPkcs8Pem());
    }

    private void replace(String file, String content) throws IOException {
        Files.move(
                Files.writeString(directory.resolve("next"), content),
                directory.resolve(file),
                StandardCopyOption.ATOMIC_MOVE);
    }

    private static String postWithOkHttp(Rollcall rollcall) throws IOException {
        Request request = new Request.Builder()
                .url("https://users/")
                .post(RequestBody.create(new byte[1]))
                .build();
        try (Response response = rollcall.httpClient().newCall(request).execute()) {
            return response.body().string();
        }
    }

    private static String postWithJdk(Rollcall rollcall) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(URI.create("https://users/"))
                .POST(BodyPublishers.ofString("a"))
                .build();
        return rollcall.javaHttpClient().send(request, BodyHandlers.ofString()).body();
    }
}
