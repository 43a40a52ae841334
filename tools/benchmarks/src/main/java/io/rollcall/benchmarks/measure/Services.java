package io.rollcall.benchmarks.measure;

import static java.util.Objects.requireNonNull;

import io.rollcall.mock.MockRegistry;
import io.undertow.Undertow;
import io.undertow.UndertowOptions;
import io.undertow.server.HttpServerExchange;
import io.undertow.util.Headers;
import io.undertow.util.Protocols;
import io.undertow.util.SameThreadExecutor;
import io.undertow.util.StatusCodes;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.LinkedBlockingQueue;
import okhttp3.tls.HandshakeCertificates;
import okhttp3.tls.HeldCertificate;
import org.xnio.Options;

/**
 * The registry and the servers that a measured application calls. They run in the benchmark's process. The path
 * {@code /large} returns 1 MB, {@code /open} waits for {@link #endOpenCalls}, and any other returns a few bytes.
 */
final class Services implements AutoCloseable {
    static final String HOST = "127.0.0.1";
    static final int LARGE_BYTES = 1_000_000;

    private static final int BACKLOG = 4_096;
    private static final String TRUST_STORE_PASSWORD = "changeit";

    enum Service {
        CLEARTEXT("user-service", false, false),
        TLS("tls-service", true, false),
        HTTP_2("http2-service", true, true),
        /** The service for open calls, which has a long timeout. */
        BUSY("busy-service", false, false);

        private final String serviceName;
        private final boolean secure;
        private final boolean http2;

        Service(String serviceName, boolean secure, boolean http2) {
            this.serviceName = serviceName;
            this.secure = secure;
            this.http2 = http2;
        }

        String serviceName() {
            return serviceName;
        }
    }

    private final HeldCertificate certificate = createCertificate();
    private final MockRegistry registry =
            MockRegistry.builder().refreshCallers(false).start();
    private final Map<Service, Undertow> servers = new EnumMap<>(Service.class);
    private final Queue<HttpServerExchange> openCalls = new LinkedBlockingQueue<>();
    private final byte[] largeBody = new byte[LARGE_BYTES];

    /** Starts and registers the given number of instances of each service. */
    Services(int instances) {
        Arrays.fill(largeBody, (byte) 'x');
        for (Service service : Service.values()) {
            servers.put(service, startServer(service, instances));
            instanceUrls(service).forEach(url -> registry.add(service.serviceName, url));
        }
    }

    private static HeldCertificate createCertificate() {
        HeldCertificate.Builder builder = new HeldCertificate.Builder().addSubjectAlternativeName(HOST);
        Arrays.stream(Service.values()).forEach(service -> builder.addSubjectAlternativeName(service.serviceName));
        return builder.build();
    }

    private Undertow startServer(Service service, int instances) {
        HandshakeCertificates certificates =
                new HandshakeCertificates.Builder().heldCertificate(certificate).build();
        Undertow.Builder builder = Undertow.builder()
                .setIoThreads(1)
                .setSocketOption(Options.BACKLOG, BACKLOG)
                .setServerOption(UndertowOptions.ENABLE_HTTP2, service.http2)
                .setHandler(exchange -> exchange.getRequestReceiver().receivePartialBytes((_, _, isLast) -> {
                    if (isLast) {
                        respond(exchange, service);
                    }
                }));
        for (int i = 0; i < instances; i++) {
            if (service.secure) {
                builder.addHttpsListener(0, HOST, certificates.sslContext());
            } else {
                builder.addHttpListener(0, HOST);
            }
        }
        Undertow server = builder.build();
        server.start();
        return server;
    }

    /** Fails the call if the client has negotiated the wrong protocol. */
    private void respond(HttpServerExchange exchange, Service service) {
        exchange.getResponseHeaders().put(Headers.CONTENT_TYPE, "text/plain");
        if (exchange.getProtocol().equals(Protocols.HTTP_2_0) != service.http2) {
            exchange.setStatusCode(StatusCodes.HTTP_VERSION_NOT_SUPPORTED).endExchange();
            return;
        }
        switch (exchange.getRequestPath()) {
            case "/large" -> exchange.getResponseSender().send(ByteBuffer.wrap(largeBody));
            case "/open" -> exchange.dispatch(SameThreadExecutor.INSTANCE, () -> openCalls.add(exchange));
            default -> exchange.getResponseSender().send("ok");
        }
    }

    URI registryUri() {
        return registry.uri();
    }

    List<String> instanceUrls(Service service) {
        return requireNonNull(servers.get(service)).getListenerInfo().stream()
                .map(listener -> ((InetSocketAddress) listener.getAddress()).getPort())
                .map(port -> (service.secure ? "https://" : "http://") + HOST + ":" + port)
                .toList();
    }

    /** Writes a trust store to {@code folder}, and returns the JVM options that use it. */
    List<String> createTrustOptions(Path folder) throws IOException, GeneralSecurityException {
        KeyStore trustStore = KeyStore.getInstance("PKCS12");
        trustStore.load(null, null);
        trustStore.setCertificateEntry("server", certificate.certificate());
        Path file = Files.createTempFile(folder, "trust", ".p12");
        try (OutputStream out = Files.newOutputStream(file)) {
            trustStore.store(out, TRUST_STORE_PASSWORD.toCharArray());
        }
        return List.of(
                "-Djavax.net.ssl.trustStore=" + file, "-Djavax.net.ssl.trustStorePassword=" + TRUST_STORE_PASSWORD);
    }

    int countOpenCalls() {
        return openCalls.size();
    }

    /** Responds to the open calls, and closes their connections. */
    void endOpenCalls() {
        for (HttpServerExchange exchange : openCalls) {
            exchange.getIoThread().execute(() -> exchange.setPersistent(false).endExchange());
        }
        openCalls.clear();
    }

    @Override
    public void close() {
        servers.values().forEach(Undertow::stop);
        registry.close();
    }
}
