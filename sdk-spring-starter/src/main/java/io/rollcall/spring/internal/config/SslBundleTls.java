package io.rollcall.spring.internal.config;

import io.rollcall.registry.security.Tls;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.X509TrustManager;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.ssl.SslBundle;

/**
 * Supplies the TLS context for registry connections from a Spring SSL bundle. After the bundle is {@linkplain #reloaded
 * reloaded}, new connections use the new keys and trusted certificates. This class is thread-safe.
 */
final class SslBundleTls implements Supplier<SSLContext> {
    private static final Logger LOG = LoggerFactory.getLogger(SslBundleTls.class);

    private final X509TrustManager trust;
    private volatile SSLContext current;

    /**
     * Loads the TLS context from {@code bundle}.
     *
     * @throws IllegalArgumentException if the bundle cannot be read
     */
    SslBundleTls(SslBundle bundle) {
        this.current = context(bundle);
        this.trust = Stream.of(bundle.getManagers().getTrustManagers())
                .filter(X509TrustManager.class::isInstance)
                .map(X509TrustManager.class::cast)
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("bundle: no X.509 (expected: X.509)"));
    }

    /** Creates the TLS context. Spring Boot throws IllegalStateException if it cannot read the bundle. */
    private static SSLContext context(SslBundle bundle) {
        try {
            return bundle.createSslContext();
        } catch (IllegalStateException e) {
            throw new IllegalArgumentException("bundle: " + e.getMessage() + " (expected: a bundle that loads)", e);
        }
    }

    /** Returns the TLS configuration to pass to the Rollcall builder. */
    Tls tls() {
        return Tls.of(this, trust);
    }

    @Override
    public SSLContext get() {
        return current;
    }

    /** Switches to the reloaded bundle. Keeps the previous certificates if the bundle cannot be read. */
    void reloaded(SslBundle bundle) {
        try {
            current = context(bundle);
        } catch (IllegalArgumentException e) {
            LOG.warn(
                    "Failed to reload the SSL bundle. Registry connections keep the previous certificates. {}",
                    e.getMessage());
        }
    }
}
