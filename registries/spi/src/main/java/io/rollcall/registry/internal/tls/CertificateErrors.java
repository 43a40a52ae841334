package io.rollcall.registry.internal.tls;

import io.rollcall.registry.RegistryException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.util.stream.Stream;
import javax.net.ssl.SSLPeerUnverifiedException;

/**
 * Distinguishes a rejected certificate from other handshake failures. Those are often outages, such as a load balancer
 * that closes the connection.
 */
public final class CertificateErrors {
    /** The maximum number of causes to inspect, in case the cause chain has a cycle. */
    private static final int MAX_DEPTH = 16;

    private CertificateErrors() {}

    /**
     * Returns whether the client rejected the server's certificate, because of its authority, dates or names. The cause
     * of a {@link RegistryException} does not count, because it belongs to another request, such as a lookup.
     */
    public static boolean isCertificateError(Throwable failure) {
        return causesOf(failure)
                .anyMatch(
                        cause -> cause instanceof CertificateException || cause instanceof SSLPeerUnverifiedException);
    }

    /** Returns whether the client rejected the server's certificate because a certificate in its chain has expired. */
    public static boolean isExpired(Throwable failure) {
        return causesOf(failure).anyMatch(CertificateExpiredException.class::isInstance);
    }

    private static Stream<Throwable> causesOf(Throwable failure) {
        return Stream.iterate(
                        failure, cause -> cause != null && !(cause instanceof RegistryException), Throwable::getCause)
                .limit(MAX_DEPTH);
    }
}
