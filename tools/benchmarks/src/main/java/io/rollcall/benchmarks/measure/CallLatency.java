package io.rollcall.benchmarks.measure;

import io.rollcall.benchmarks.experiment.Experiment;
import io.rollcall.benchmarks.experiment.MeasuredValue;
import io.rollcall.benchmarks.machine.Samples;
import io.rollcall.benchmarks.machine.TemporaryFolder;
import io.rollcall.mock.MockRegistry;
import io.undertow.Undertow;
import io.undertow.UndertowOptions;
import io.undertow.server.HttpServerExchange;
import io.undertow.server.handlers.BlockingHandler;
import io.undertow.util.Protocols;
import io.undertow.util.StatusCodes;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import okhttp3.tls.HandshakeCertificates;
import okhttp3.tls.HeldCertificate;
import tools.jackson.databind.json.JsonMapper;

/**
 * Compares the wall time of a call through the built-in clients with Spring's RestClient over the JDK's client. CPU
 * time does not show waits, such as for a delayed TCP acknowledgment.
 *
 * <p>The clients run in one Spring application, and alternate after each call. The servers run in this process.
 */
final class CallLatency implements Experiment {
    private static final double MAX_RATIO = 1.5;
    private static final int WARM_UP_ROUNDS = 6;
    private static final int MEASURED_ROUNDS = 3;
    private static final String HOST = "127.0.0.1";
    private static final String TRUST_STORE_PASSWORD = "changeit";

    private static final List<Transport> TRANSPORTS = List.of(
            new Transport("HTTP/1.1", "cleartext", false, false),
            new Transport("TLS", "tls", true, false),
            new Transport("HTTP/2", "http2", true, true));

    private static final List<Payload> PAYLOADS = List.of(
            new Payload("GET", "get", 0),
            new Payload("form of 300 B", "form", 300),
            new Payload("stream of 300 B", "stream", 300),
            new Payload("JSON of 1 KB", "json", 1_000),
            new Payload("JSON of 9 KB", "json", 9_000),
            new Payload("JSON of 1 MB", "json", 1_000_000));

    private record Transport(String label, String service, boolean secure, boolean http2) {}

    private record Payload(String label, String kind, int bytes) {}

    /** The application's report on one call with each client. */
    private record Sample(long plainNanos, long restClientNanos, long javaClientNanos) {}

    @Override
    public List<MeasuredValue> run(Consumer<String> progress) throws Exception {
        HeldCertificate certificate = createCertificate();
        List<Undertow> servers = new ArrayList<>();
        try (TemporaryFolder folder = TemporaryFolder.create("rollcall-latency");
                MockRegistry registry =
                        MockRegistry.builder().refreshCallers(false).start()) {
            List<Cell> cells = new ArrayList<>();
            for (Transport transport : TRANSPORTS) {
                Undertow server = startServer(transport, certificate);
                servers.add(server);
                int port = ((InetSocketAddress) server.getListenerInfo().get(0).getAddress()).getPort();
                String url = (transport.secure ? "https://" : "http://") + HOST + ":" + port;
                registry.add(transport.service, url);
                PAYLOADS.forEach(payload -> cells.add(new Cell(transport, payload, url, new ArrayList<>())));
            }
            try (SpringProcess application = startApplication(folder.path(), registry.uri(), certificate)) {
                runRounds(cells, application.awaitPort(), progress);
            }
            return cells.stream().flatMap(Cell::summarize).toList();
        } finally {
            servers.forEach(Undertow::stop);
        }
    }

    private static void runRounds(List<Cell> cells, int applicationPort, Consumer<String> progress) throws IOException {
        int rounds = WARM_UP_ROUNDS + MEASURED_ROUNDS;
        for (int round = 1; round <= rounds; round++) {
            progress.accept("latency: round " + round + " of " + rounds);
            for (Cell cell : cells) {
                List<Sample> samples = cell.runTurn(applicationPort);
                if (round > WARM_UP_ROUNDS) {
                    cell.samples.addAll(samples);
                }
            }
        }
    }

    private static HeldCertificate createCertificate() {
        HeldCertificate.Builder builder = new HeldCertificate.Builder().addSubjectAlternativeName(HOST);
        TRANSPORTS.forEach(transport -> builder.addSubjectAlternativeName(transport.service));
        return builder.build();
    }

    private static Undertow startServer(Transport transport, HeldCertificate certificate) {
        Undertow.Builder builder = Undertow.builder()
                .setIoThreads(1)
                .setServerOption(UndertowOptions.ENABLE_HTTP2, transport.http2)
                .setHandler(new BlockingHandler(exchange -> respond(exchange, transport)));
        if (transport.secure) {
            HandshakeCertificates certificates = new HandshakeCertificates.Builder()
                    .heldCertificate(certificate)
                    .build();
            builder.addHttpsListener(0, HOST, certificates.sslContext());
        } else {
            builder.addHttpListener(0, HOST);
        }
        Undertow server = builder.build();
        server.start();
        return server;
    }

    /** Reads the whole request, and fails the call if the client has negotiated the wrong protocol. */
    private static void respond(HttpServerExchange exchange, Transport transport) throws IOException {
        exchange.getInputStream().transferTo(OutputStream.nullOutputStream());
        if (exchange.getProtocol().equals(Protocols.HTTP_2_0) == transport.http2) {
            exchange.getResponseSender().send("ok");
        } else {
            exchange.setStatusCode(StatusCodes.HTTP_VERSION_NOT_SUPPORTED);
        }
    }

    private static SpringProcess startApplication(Path folder, URI registry, HeldCertificate certificate)
            throws IOException, GeneralSecurityException {
        KeyStore trustStore = KeyStore.getInstance("PKCS12");
        trustStore.load(null, null);
        trustStore.setCertificateEntry("server", certificate.certificate());
        Path file = folder.resolve("trust.p12");
        try (OutputStream out = Files.newOutputStream(file)) {
            trustStore.store(out, TRUST_STORE_PASSWORD.toCharArray());
        }
        return SpringProcess.start(
                folder,
                List.of(
                        "-Djavax.net.ssl.trustStore=" + file,
                        "-Djavax.net.ssl.trustStorePassword=" + TRUST_STORE_PASSWORD),
                SpringProcess.GATEWAY_JAR,
                List.of(
                        "--spring.profiles.active=latency",
                        "--server.address=" + HOST,
                        "--eureka.client.enabled=false",
                        "--rollcall.registry=" + registry));
    }

    /** One request over one transport, with its measurements. */
    private record Cell(Transport transport, Payload payload, String instanceUrl, List<Sample> samples) {
        List<Sample> runTurn(int applicationPort) throws IOException {
            String url = "http://%s:%s/latencies?kind=%s&bytes=%s&instanceUrl=%s&serviceUrl=http://%s"
                    .formatted(HOST, applicationPort, payload.kind, payload.bytes, instanceUrl, transport.service);
            try (InputStream body = URI.create(url).toURL().openStream()) {
                return List.of(JsonMapper.shared().readValue(body, Sample[].class));
            }
        }

        Stream<MeasuredValue> summarize() {
            return Stream.of(
                    compareClient("RestClient", Sample::restClientNanos),
                    compareClient("javaHttpClient()", Sample::javaClientNanos));
        }

        private MeasuredValue compareClient(String client, ToLongFunction<Sample> latency) {
            return MeasuredValue.reported(
                            transport.label + ", " + payload.label + ", " + client, medianMillis(latency), "ms")
                    .withBaseline(medianMillis(Sample::plainNanos))
                    .atMost(MAX_RATIO);
        }

        private double medianMillis(ToLongFunction<Sample> latency) {
            Samples latencies = new Samples();
            samples.stream().mapToLong(latency).forEach(latencies::add);
            return latencies.millis(0.5);
        }
    }
}
