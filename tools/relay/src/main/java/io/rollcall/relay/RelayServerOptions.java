package io.rollcall.relay;

import io.rollcall.mock.MockRegistry;
import io.rollcall.mock.MockRegistryBuilder;
import java.nio.file.Path;
import java.time.Duration;

/**
 * Where a {@link Relay} listens, and who may call it. Not threadsafe.
 *
 * @since 0.1
 */
public final class RelayServerOptions {
    /** Without what only tests need; the last responses have time. */
    final MockRegistryBuilder registry = MockRegistry.builder()
            .refreshCallers(false)
            .pageControls(false)
            .journalSize(0)
            .preservation(Duration.ofMinutes(5))
            .stopTimeout(Duration.ofSeconds(10));

    RelayServerOptions() {}

    /** The address to listen on. Default: {@code 127.0.0.1}, which other machines cannot reach. */
    public RelayServerOptions host(String address) {
        registry.host(address);
        return this;
    }

    /** The port to listen on. Default: 0, any free port. */
    public RelayServerOptions port(int number) {
        registry.port(number);
        return this;
    }

    /**
     * Further host names for the relay, such as {@code relay.till.example}; {@code "*"} allows every name. Requests
     * with another name in {@code Host} are refused. IP addresses, {@code localhost} and the {@link #host} are always
     * allowed. Default: none.
     */
    public RelayServerOptions allowedHosts(String... names) {
        registry.allowedHosts(names);
        return this;
    }

    /** The token that the site's clients must send. Default: none. */
    public RelayServerOptions token(String secret) {
        registry.token(secret);
        return this;
    }

    /**
     * Uses HTTPS.
     *
     * @param certificateChain a PEM file with the relay's certificate first
     * @param privateKey a PEM file with its key in PKCS #8, without a password
     * @throws IllegalArgumentException if a file cannot be read or used
     */
    public RelayServerOptions tls(Path certificateChain, Path privateKey) {
        registry.tls(certificateChain, privateKey);
        return this;
    }
}
