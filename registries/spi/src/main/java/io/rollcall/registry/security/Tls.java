package io.rollcall.registry.security;

import io.rollcall.model.Internal;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Supplier;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;
import org.jspecify.annotations.Nullable;

/**
 * The TLS configuration for connections to a registry or to services. It consists of the trusted certificate
 * authorities and an optional client certificate. Use this class for a private certificate authority or for mutual TLS.
 * Without a {@code Tls} configuration, {@code https} connections use the JVM's defaults. The name of the server is
 * always verified.
 *
 * <pre>{@code
 * Tls tls = Tls.builder()
 *         .trust(Path.of("ca.pem"))
 *         .identity(Path.of("client.pem"), Path.of("client-key.pem"))
 *         .build();
 * Rollcall rollcall = Rollcall.builder().registry("https://registry:8848").registryTls(tls).build();
 * }</pre>
 *
 * <p>This class is immutable and thread-safe.
 *
 * @since 0.1
 */
public final class Tls {
    private final Supplier<SSLContext> context;
    private final X509TrustManager trust;
    private final Consumer<SSLSocket> options;
    /** The current content of the PEM files, or null if the application supplies the context. */
    private final @Nullable Supplier<?> certificates;

    private Tls(Supplier<SSLContext> context, X509TrustManager trust) {
        this(context, trust, socket -> {}, null);
    }

    private Tls(
            Supplier<SSLContext> context,
            X509TrustManager trust,
            Consumer<SSLSocket> options,
            @Nullable Supplier<?> certificates) {
        this.context = context;
        this.trust = trust;
        this.options = options;
        this.certificates = certificates;
    }

    /**
     * Returns a copy that applies {@code options} to each new socket.
     *
     * @hidden
     */
    @Internal
    public Tls withOptions(Consumer<SSLSocket> options) {
        return new Tls(context, trust, options, certificates);
    }

    /**
     * Returns a configuration that uses an existing SSL context.
     *
     * @param context an initialized context
     * @param trust the trust manager that the context was initialized with
     */
    public static Tls of(SSLContext context, X509TrustManager trust) {
        Objects.requireNonNull(context, "context");
        Objects.requireNonNull(trust, "trust");
        return new Tls(() -> context, trust);
    }

    /**
     * Returns a configuration that supports certificate rotation at runtime.
     *
     * @param contextSupplier a thread-safe supplier that returns the context for each new connection
     * @param trust the trust manager that the first context was initialized with
     */
    public static Tls of(Supplier<SSLContext> contextSupplier, X509TrustManager trust) {
        Objects.requireNonNull(contextSupplier, "contextSupplier");
        Objects.requireNonNull(trust, "trust");
        return new Tls(contextSupplier, trust);
    }

    /** Returns a builder that loads certificates and keys from PEM files. */
    public static Builder builder() {
        return new Builder();
    }

    /**
     * Returns a new socket factory. Call this method once per client, because OkHttp reuses a connection only for the
     * same factory. The sockets do not verify host names, so the HTTP client must verify them.
     */
    public SSLSocketFactory socketFactory() {
        return new CurrentTlsSockets(context, options);
    }

    /**
     * Returns a socket factory that resumes its own TLS sessions until a PEM file changes, or null if the application's
     * context keeps the sessions.
     *
     * @hidden
     */
    @Internal
    public @Nullable SSLSocketFactory newResumingSocketFactory() {
        return certificates == null ? null : new CurrentTlsSockets(new CurrentContext(certificates, context), options);
    }

    /**
     * Returns the trust manager, which some HTTP clients require in addition to the socket factory. The TLS handshake
     * does not use the returned object. The socket factory determines which certificates are trusted.
     */
    public X509TrustManager trustManager() {
        return trust;
    }

    /** Returns a fixed string that reveals no key material. */
    @Override
    public String toString() {
        return "Tls";
    }

    /**
     * A builder that creates a {@link Tls} from PEM files. The files are reread for each new connection, so
     * certificates can be rotated in place. If a changed file is invalid, its last valid content is used. This class is
     * not thread-safe.
     *
     * @since 0.1
     */
    public static final class Builder {
        private @Nullable Supplier<PemFile> trustedCertificates;
        private @Nullable Supplier<PemFile> chain;
        private @Nullable Supplier<PemFile> key;

        private Builder() {}

        /**
         * Sets the PEM file with the trusted CA certificates. No other authorities are trusted. By default, the JVM's
         * trust store is used.
         */
        public Builder trust(Path certificates) {
            Objects.requireNonNull(certificates, "trust");
            trustedCertificates = () -> PemFile.read(certificates);
            return this;
        }

        /** Sets the trusted CA certificates from a PEM string. No other authorities are trusted. */
        public Builder trustPem(String certificates) {
            Objects.requireNonNull(certificates, "trustPem");
            trustedCertificates = () -> new PemFile("trusted certificates", certificates);
            return this;
        }

        /**
         * Sets the client certificate for mutual TLS. By default, no client certificate is sent.
         *
         * @param certificateChain the PEM file with the certificate chain, starting with the client certificate
         * @param privateKey the PEM file with the unencrypted private key, which may be the same file as the chain
         */
        public Builder identity(Path certificateChain, Path privateKey) {
            Objects.requireNonNull(certificateChain, "identity: certificateChain");
            Objects.requireNonNull(privateKey, "identity: privateKey");
            chain = () -> PemFile.read(certificateChain);
            key = () -> PemFile.read(privateKey);
            return this;
        }

        /** Sets the client certificate chain and the unencrypted private key for mutual TLS from PEM strings. */
        public Builder identityPem(String certificateChain, String privateKey) {
            Objects.requireNonNull(certificateChain, "identityPem: certificateChain");
            Objects.requireNonNull(privateKey, "identityPem: privateKey");
            chain = () -> new PemFile("client certificate", certificateChain);
            key = () -> new PemFile("client key", privateKey);
            return this;
        }

        /**
         * Reads the files and builds the configuration.
         *
         * @throws IllegalArgumentException if a file is unreadable or invalid. The message includes the file name but
         *     not the content
         */
        public Tls build() {
            Supplier<X509TrustManager> authorities = authorities();
            Supplier<KeyManager[]> identity = identity();
            return new Tls(
                    () -> newContext(identity.get(), authorities.get()),
                    authorities.get(),
                    socket -> {},
                    () -> List.of(List.of(identity.get()), authorities.get()));
        }

        private Supplier<X509TrustManager> authorities() {
            if (trustedCertificates == null) {
                X509TrustManager defaultTrustManager = trustManager(null);
                return () -> defaultTrustManager;
            }
            return new ReloadingValue<>(
                    "list of trusted certificates", trustedCertificates, file -> trustManager(file.keyStore()));
        }

        private Supplier<KeyManager[]> identity() {
            Supplier<PemFile> certificates = chain;
            Supplier<PemFile> keys = key;
            return certificates == null || keys == null
                    ? () -> new KeyManager[0]
                    : new ReloadingValue<>("client certificate", () -> List.of(certificates.get(), keys.get()), files ->
                            new KeyManager[] {PemIdentity.of(files.get(0), files.get(1))});
        }

        /**
         * Creates a trust manager.
         *
         * @param store the trusted certificates, or null to use the JVM's trust store
         */
        private static X509TrustManager trustManager(@Nullable KeyStore store) {
            try {
                TrustManagerFactory factory =
                        TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
                factory.init(store);
                return (X509TrustManager) factory.getTrustManagers()[0];
            } catch (GeneralSecurityException e) {
                throw invalidConfig(e);
            }
        }

        /**
         * Creates an SSL context. A new context has no TLS sessions. A resumed session would not send a rotated
         * certificate.
         */
        private static SSLContext newContext(KeyManager[] identity, X509TrustManager authorities) {
            try {
                SSLContext context = SSLContext.getInstance("TLS");
                context.init(identity, new TrustManager[] {authorities}, null);
                return context;
            } catch (GeneralSecurityException e) {
                throw invalidConfig(e);
            }
        }

        private static IllegalArgumentException invalidConfig(GeneralSecurityException e) {
            return new IllegalArgumentException("tls: not usable: " + e.getMessage(), e);
        }
    }
}
