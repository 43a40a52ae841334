package io.rollcall.testing;

import javax.net.ssl.SSLContext;
import javax.net.ssl.X509TrustManager;
import okhttp3.tls.HandshakeCertificates;
import okhttp3.tls.HeldCertificate;

/** A self-signed certificate. Immutable. */
public final class Certificate {
    private final HeldCertificate own;
    private final HandshakeCertificates certificates;

    private Certificate(HeldCertificate own) {
        this.own = own;
        this.certificates = new HandshakeCertificates.Builder()
                .heldCertificate(own)
                .addTrustedCertificate(own.certificate())
                .build();
    }

    /** Creates a certificate for {@code name}, which is a host name or an IP address. */
    public static Certificate of(String name) {
        return new Certificate(
                new HeldCertificate.Builder().addSubjectAlternativeName(name).build());
    }

    /** Returns the certificate and its key. */
    public HeldCertificate own() {
        return own;
    }

    /** Returns an SSL context that presents this certificate and trusts no other certificate. */
    public SSLContext context() {
        return certificates.sslContext();
    }

    /** Returns a trust manager that trusts only this certificate. */
    public X509TrustManager trust() {
        return certificates.trustManager();
    }
}
