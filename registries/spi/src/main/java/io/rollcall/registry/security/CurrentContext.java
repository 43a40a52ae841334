package io.rollcall.registry.security;

import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * Supplies the same SSL context until the client certificate or the authorities change. A context holds the TLS
 * sessions, so connections can resume them, but never with a replaced certificate. This class is thread-safe.
 */
final class CurrentContext implements Supplier<SSLContext> {
    private final Supplier<?> certificates;
    private final Supplier<SSLContext> contextFactory;
    private volatile @Nullable Version version;

    private record Version(Object certificates, SSLContext context) {}

    /** @param certificates returns equal values for as long as the certificates are unchanged */
    CurrentContext(Supplier<?> certificates, Supplier<SSLContext> contextFactory) {
        this.certificates = certificates;
        this.contextFactory = contextFactory;
    }

    @Override
    public SSLContext get() {
        Object currentCertificates = certificates.get();
        Version currentVersion = version;
        if (currentVersion == null || !currentVersion.certificates.equals(currentCertificates)) {
            currentVersion = new Version(currentCertificates, contextFactory.get());
            version = currentVersion;
        }
        return currentVersion.context;
    }
}
