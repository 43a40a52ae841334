package io.rollcall.registry.security;

import java.security.GeneralSecurityException;
import java.util.List;
import java.util.function.Supplier;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509TrustManager;
import org.jspecify.annotations.Nullable;

/**
 * Supplies the same SSL context until the client certificate or the authorities change. A context holds the TLS
 * sessions, so connections can resume them, but never with a replaced certificate. This class is thread-safe.
 */
final class CurrentContext implements Supplier<SSLContext> {
    private final Supplier<KeyManager[]> identities;
    private final Supplier<X509TrustManager> authorities;
    private volatile @Nullable Version version;

    private record Version(List<KeyManager> identity, X509TrustManager trust, SSLContext context) {}

    CurrentContext(Supplier<KeyManager[]> identities, Supplier<X509TrustManager> authorities) {
        this.identities = identities;
        this.authorities = authorities;
    }

    @Override
    public SSLContext get() {
        KeyManager[] identity = identities.get();
        X509TrustManager trust = authorities.get();
        Version current = version;
        if (current == null || !current.identity.equals(List.of(identity)) || !current.trust.equals(trust)) {
            current = new Version(List.of(identity), trust, newContext(identity, trust));
            version = current;
        }
        return current.context;
    }

    private static SSLContext newContext(KeyManager[] identity, X509TrustManager trust) {
        try {
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(identity, new TrustManager[] {trust}, null);
            return context;
        } catch (GeneralSecurityException e) {
            throw Tls.Builder.invalidConfig(e);
        }
    }
}
