package io.rollcall.cli;

import io.rollcall.mock.MockRegistry;
import io.rollcall.mock.MockRegistryBuilder;
import io.rollcall.relay.RelayServerOptions;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Option;

/** The network and lease options that the {@code registry} and {@code relay} commands share. */
final class ServerOptions {
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(10);

    @Option(
            names = "--port",
            defaultValue = "8848",
            description = "The port to listen on, or 0 for a free port. Default: 8848.")
    private int port;

    @Option(
            names = "--host",
            defaultValue = "127.0.0.1",
            description = "The address to listen on. Use 0.0.0.0 to accept remote connections. Default: 127.0.0.1.")
    private String host = "";

    @Option(
            names = "--allowed-host",
            paramLabel = "NAME",
            description = "An additional host name for this server, or * to allow any name. May be repeated.")
    private List<String> allowedHosts = new ArrayList<>();

    @Option(
            names = "--tls",
            arity = "2",
            paramLabel = "FILE",
            description = "Enable HTTPS, with a PEM certificate file and a PEM private key file (PKCS #8).")
    private List<Path> tls = new ArrayList<>();

    @Option(
            names = "--ttl",
            paramLabel = "TIME",
            defaultValue = "30s",
            description = "How long a lease lasts without a heartbeat. Default: 30s.")
    Duration ttl = Duration.ZERO;

    @Option(
            names = "--heartbeat",
            paramLabel = "TIME",
            defaultValue = "10s",
            description = "The heartbeat interval for instances. Must be shorter than the TTL. Default: 10s.")
    Duration heartbeat = Duration.ZERO;

    /** Returns whether {@code url} is this server's own loopback URL. */
    boolean listensAt(String url) {
        return url.matches("https?://(127\\.0\\.0\\.1|localhost):" + port + "/?")
                && List.of("127.0.0.1", "localhost", "0.0.0.0").contains(host);
    }

    void applyTo(RelayServerOptions relay) {
        relay.host(host).port(port).allowedHosts(allowedHosts.toArray(String[]::new));
        if (!tls.isEmpty()) {
            relay.tls(tls.get(0), tls.get(1));
        }
    }

    MockRegistryBuilder builder() {
        MockRegistryBuilder builder = MockRegistry.builder()
                .refreshCallers(false)
                .host(host)
                .port(port)
                .allowedHosts(allowedHosts.toArray(String[]::new))
                .ttl(ttl)
                .heartbeat(heartbeat)
                .selfPreservation(Duration.ofMinutes(5))
                .stopTimeout(STOP_TIMEOUT);
        return tls.isEmpty() ? builder : builder.tls(tls.get(0), tls.get(1));
    }
}
