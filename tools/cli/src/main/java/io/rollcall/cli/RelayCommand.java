package io.rollcall.cli;

import io.rollcall.Rollcall;
import io.rollcall.RollcallBuilder;
import io.rollcall.cli.terminal.LogLevel;
import io.rollcall.cli.terminal.Output;
import io.rollcall.cli.terminal.Termination;
import io.rollcall.relay.Relay;
import io.rollcall.relay.RelayBuilder;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Runs a relay as a standalone server. */
@Command(
        name = "relay",
        description =
                "Runs a relay, which is an edge site's local registry backed by an upstream registry, until Ctrl-C or SIGTERM.",
        sortOptions = false)
final class RelayCommand implements Runnable {
    @Mixin
    private RegistryOption upstream = new RegistryOption();

    @Option(
            names = "--register",
            paramLabel = "NAME",
            description = "Also registers this service's instances upstream. The relay uses its own token for that."
                    + " A trailing * is a wildcard. May be repeated. Default: none.")
    private List<String> forwardedServices = new ArrayList<>();

    @Option(
            names = "--other-relay",
            paramLabel = "URL",
            description = {"The site's second relay, such as", "http://relay-2:8848. Default: none."})
    private @Nullable String otherRelay;

    @Option(
            names = "--data-dir",
            paramLabel = "DIR",
            description = "A directory for persisting state, so that the relay can restart while the site is offline."
                    + " Default: in memory only.")
    private @Nullable Path dataDirectory;

    @Mixin
    private ServerOptions server = new ServerOptions();

    @Option(
            names = "--site-token-file",
            paramLabel = "FILE",
            description = "A file with the token that the site's clients and second relay must send. Default: none.")
    private @Nullable Path siteTokenFile;

    @Mixin
    private Output output = new Output();

    @Override
    public void run() {
        LogLevel.useSingleLineFormat();
        try (Termination termination = Termination.installHook();
                Relay relay = start()) {
            output.print(
                    new RegistryCommand.Started(
                            relay.uri().toString(), relay.uri().getPort()),
                    () -> "relay    " + relay.uri() + "\nregistry " + upstream + "\n(press Ctrl-C to stop)");
            termination.await();
        }
    }

    private Relay start() {
        if (server.listensAt(upstream.address())) {
            throw new IllegalArgumentException("--registry: " + upstream + " (expected: not the relay's own URL)."
                    + " Next: pass the upstream registry's URL with --registry");
        }
        RelayBuilder relay = Relay.to(upstream.builder())
                .server(server::applyTo)
                .lease(server.ttl, server.heartbeat)
                .register(forwardedServices.toArray(String[]::new));
        if (siteTokenFile != null) {
            String token = RegistryCommand.readToken("--site-token-file", siteTokenFile);
            relay.server(options -> options.token(token));
        }
        if (dataDirectory != null) {
            relay.dataDirectory(dataDirectory);
        }
        if (otherRelay != null) {
            relay.otherRelay(connectionTo(otherRelay));
        }
        return relay.start();
    }

    private RollcallBuilder connectionTo(String relay) {
        RollcallBuilder connection = Rollcall.builder().registry(relay.replaceAll("/$", "") + "/relayed");
        upstream.addTrustedCertificate(connection);
        return siteTokenFile == null ? connection : connection.registryTokenFile(siteTokenFile);
    }
}
