package io.rollcall;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rollcall.loadbalancer.policy.RetryPolicy;
import io.rollcall.registry.security.Tls;
import io.rollcall.testing.LongTimeouts;
import java.io.BufferedReader;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.SequenceInputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;
import okhttp3.Request;
import okhttp3.RequestBody;
import okhttp3.Response;
import okhttp3.tls.HandshakeCertificates;
import okhttp3.tls.HeldCertificate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Tests the resumption of sessions with mutual TLS, at instances that close each connection after one response. */
class TlsSessionsTest {
    private static final byte[] INTERNAL_ERROR_ALERT = {21, 3, 3, 0, 2, 2, 80};

    private final HeldCertificate authority = newAuthority();
    private final List<Instance> instances = new ArrayList<>();
    private Rollcall rollcall;

    @TempDir
    private Path folder;

    @BeforeEach
    void writeFiles() throws IOException {
        Files.writeString(folder.resolve("ca.pem"), authority.certificatePem());
        writeIdentity("old");
    }

    @AfterEach
    void stop() throws IOException {
        rollcall.close();
        for (Instance instance : instances) {
            instance.server.close();
        }
    }

    @Test
    void resumesSessionUntilFileChanges() throws IOException {
        Instance instance = new Instance("127.0.0.1", 0, true);
        connect(instance);

        for (int i = 0; i < 5; i++) {
            assertThat(post()).isEqualTo("CN=old");
        }
        assertThat(instance.fullHandshakes).hasValue(1);

        writeIdentity("new");
        assertThat(post()).isEqualTo("CN=new");

        Files.writeString(folder.resolve("ca.pem"), newAuthority().certificatePem());
        assertThatThrownBy(this::post).hasStackTraceContaining("PKIX");
    }

    @Test
    @EnabledOnOs(OS.LINUX) // It has a second loopback address with the same ports.
    void instancesWithSamePortHaveTheirOwnSessions() throws IOException {
        Instance first = new Instance("127.0.0.1", 0, true);
        Instance second = new Instance("127.0.0.2", first.server.getLocalPort(), true);
        connect(first, second);

        for (int i = 0; i < 8; i++) {
            post();
        }

        assertThat(instances)
                .allSatisfy(instance -> assertThat(instance.fullHandshakes).hasValue(1));
    }

    @Test
    void losesNoPostIfInstanceAbortsEachResumption() throws IOException {
        Instance instance = new Instance("127.0.0.1", 0, false);
        connect(instance);

        for (int i = 0; i < 5; i++) {
            assertThat(post()).isEqualTo("CN=old");
        }

        assertThat(instance.resumptions).hasValue(1);
    }

    private static HeldCertificate newAuthority() {
        return new HeldCertificate.Builder().certificateAuthority(0).build();
    }

    private HeldCertificate issue(String name) {
        return new HeldCertificate.Builder()
                .commonName(name)
                .addSubjectAlternativeName(name)
                .signedBy(authority)
                .build();
    }

    private void writeIdentity(String name) throws IOException {
        HeldCertificate certificate = issue(name);
        Files.writeString(folder.resolve("own.pem"), certificate.certificatePem() + certificate.privateKeyPkcs8Pem());
    }

    private void connect(Instance... startedInstances) {
        instances.addAll(List.of(startedInstances));
        String addresses = instances.stream()
                .map(instance -> instance.server.getInetAddress().getHostAddress() + ":"
                        + instance.server.getLocalPort() + "?secure=true")
                .collect(Collectors.joining(","));
        rollcall = LongTimeouts.builder()
                .registry("static:users=" + addresses)
                .defaultPolicy(policy -> policy.strategy("round-robin").retry(RetryPolicy.disabled()))
                .serviceTls(Tls.builder()
                        .trust(folder.resolve("ca.pem"))
                        .identity(folder.resolve("own.pem"), folder.resolve("own.pem"))
                        .build())
                .build();
    }

    /** Returns the name in the client certificate that the instance has seen. */
    private String post() throws IOException {
        Request request = new Request.Builder()
                .url("https://users/")
                .post(RequestBody.EMPTY)
                .build();
        try (Response response = rollcall.httpClient().newCall(request).execute()) {
            return response.header("Caller");
        }
    }

    private final class Instance {
        private final AtomicInteger fullHandshakes = new AtomicInteger();
        private final AtomicInteger resumptions = new AtomicInteger();
        private final ServerSocket server;
        private final boolean acceptsResumption;
        private final SSLSocketFactory sockets = new HandshakeCertificates.Builder()
                .heldCertificate(issue("users"))
                .addTrustedCertificate(authority.certificate())
                .build()
                .sslSocketFactory();
        private int firstHelloLength;

        Instance(String host, int port, boolean acceptsResumption) throws IOException {
            this.server = new ServerSocket(port, 10, InetAddress.getByName(host));
            this.acceptsResumption = acceptsResumption;
            Thread.ofPlatform().daemon().start(this::serve);
        }

        private void serve() {
            while (!server.isClosed()) {
                try (Socket socket = server.accept()) {
                    shakeHands(socket);
                } catch (IOException _) {
                    // The client has rejected the certificate, or the test is over.
                }
            }
        }

        /** A ClientHello that resumes a session is longer, because it has a ticket. */
        private void shakeHands(Socket socket) throws IOException {
            byte[] header = socket.getInputStream().readNBytes(5);
            byte[] hello =
                    socket.getInputStream().readNBytes(ByteBuffer.wrap(header).getShort(3));
            if (firstHelloLength == 0) {
                firstHelloLength = hello.length;
            }
            boolean isResumption = hello.length > firstHelloLength;
            (isResumption ? resumptions : fullHandshakes).incrementAndGet();
            if (isResumption && !acceptsResumption) {
                socket.getOutputStream().write(INTERNAL_ERROR_ALERT);
                return;
            }
            InputStream consumed =
                    new SequenceInputStream(new ByteArrayInputStream(header), new ByteArrayInputStream(hello));
            try (SSLSocket secureSocket = (SSLSocket) sockets.createSocket(socket, consumed, true)) {
                secureSocket.setNeedClientAuth(true);
                respond(secureSocket);
            }
        }

        private static void respond(SSLSocket socket) throws IOException {
            BufferedReader request = new BufferedReader(new InputStreamReader(socket.getInputStream(), US_ASCII));
            for (String line = request.readLine(); line != null && !line.isEmpty(); ) {
                line = request.readLine();
            }
            String caller = socket.getSession().getPeerPrincipal().getName();
            socket.getOutputStream()
                    .write(("HTTP/1.1 204 No Content\r\nConnection: close\r\nCaller: " + caller + "\r\n\r\n")
                            .getBytes(US_ASCII));
        }
    }
}
