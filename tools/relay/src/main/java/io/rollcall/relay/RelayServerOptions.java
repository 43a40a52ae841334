package io.rollcall.relay;

import io.rollcall.mock.MockRegistry;
import io.rollcall.mock.MockRegistryBuilder;
import java.nio.file.Path;
import java.time.Duration;

/**
 * The listening address and access control settings of a {@link Relay}. This class is not thread-safe.
 *
 * @since 0.1
 */
public final class RelayServerOptions {
    /**
     * The embedded registry. Its test features are disabled, and pending responses have 10 seconds to complete at
     * shutdown.
     */
    final MockRegistryBuilder registry = MockRegistry.builder()
            .refreshCallers(false)
            .webUiControls(false)
            .journalSize(0)
            .selfPreservation(Duration.ofMinutes(5))
            .stopTimeout(Duration.ofSeconds(10));

    RelayServerOptions() {}

    /** Sets the address to listen on. The default is {@code 127.0.0.1}, which other machines cannot reach. */
    public RelayServerOptions host(String address) {
        registry.host(address);
        return this;
    }

    /** Sets the port to listen on. The default is 0, which picks a free port. */
    public RelayServerOptions port(int port) {
        registry.port(port);
        return this;
    }

    /**
     * Allows additional names in the {@code Host} header, such as {@code relay.till.example}. The name {@code "*"}
     * allows all hosts. The relay rejects requests for host names that are not allowed. IP addresses, {@code localhost}
     * and the {@link #host} are always allowed.
     */
    public RelayServerOptions allowedHosts(String... names) {
        registry.allowedHosts(names);
        return this;
    }

    /** Sets the token that the site's clients must send. By default, no token is required. */
    public RelayServerOptions token(String secret) {
        registry.token(secret);
        return this;
    }

    /**
     * Enables HTTPS.
     *
     * @param certificateChain a PEM file that starts with the relay's certificate
     * @param privateKey a PEM file with the unencrypted PKCS #8 private key
     * @throws IllegalArgumentException if a file is unreadable or invalid
     */
    public RelayServerOptions tls(Path certificateChain, Path privateKey) {
        registry.tls(certificateChain, privateKey);
        return this;
    }
}
