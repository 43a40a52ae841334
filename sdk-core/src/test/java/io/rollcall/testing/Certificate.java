package io.rollcall.testing;

import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.Signature;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.X509TrustManager;
import okhttp3.tls.HandshakeCertificates;
import okhttp3.tls.HeldCertificate;

/** A certificate, which is self-signed unless it is {@linkplain #expired expired}. Immutable. */
public final class Certificate {
    private static final Map<String, Certificate> SHARED = new ConcurrentHashMap<>();

    private final HeldCertificate certificate;
    private final HandshakeCertificates certificates;

    private Certificate(HeldCertificate certificate) {
        this(certificate, certificate);
    }

    private Certificate(HeldCertificate certificate, HeldCertificate authority) {
        this.certificate = certificate;
        this.certificates = new HandshakeCertificates.Builder()
                .heldCertificate(certificate)
                .addTrustedCertificate(authority.certificate())
                .build();
    }

    /** Creates a certificate for {@code name}, which is a host name or an IP address. */
    public static Certificate of(String name) {
        return new Certificate(
                new HeldCertificate.Builder().addSubjectAlternativeName(name).build());
    }

    /** Creates an expired certificate. It has an authority, because Java ignores the dates of a trusted certificate. */
    public static Certificate expired(String name) {
        HeldCertificate authority =
                new HeldCertificate.Builder().certificateAuthority(0).build();
        HeldCertificate certificate = new HeldCertificate.Builder()
                .addSubjectAlternativeName(name)
                .validityInterval(0, 1_000)
                .signedBy(authority)
                .build();
        return new Certificate(certificate, authority);
    }

    /** Returns the same certificate each time for {@code name}, because creating one takes much CPU time. */
    public static Certificate shared(String name) {
        return SHARED.computeIfAbsent(name, Certificate::of);
    }

    /** Returns an RSA key pair that all tests share. */
    public static KeyPair rsaKeyPair() {
        return RsaKey.PAIR;
    }

    /**
     * Creates a certificate with URIs and host names. OkHttp's builder knows no URI names, so this method changes the
     * type of those names in the encoded certificate, and signs it again.
     */
    public static Certificate withNames(String... names) throws GeneralSecurityException {
        HeldCertificate.Builder builder = new HeldCertificate.Builder().keyPair(RsaKey.PAIR);
        Stream.of(names).forEach(builder::addSubjectAlternativeName);
        byte[] encoded = builder.build().certificate().getEncoded();
        String text = new String(encoded, StandardCharsets.ISO_8859_1);
        for (String name : names) {
            if (name.contains("://")) {
                encoded[text.indexOf((char) name.length() + name) - 1] = (byte) 0x86;
            }
        }
        Signature signer = Signature.getInstance("SHA256withRSA");
        signer.initSign(RsaKey.PAIR.getPrivate());
        signer.update(parseCertificate(encoded).getTBSCertificate());
        byte[] signature = signer.sign();
        System.arraycopy(signature, 0, encoded, encoded.length - signature.length, signature.length);
        return new Certificate(new HeldCertificate(RsaKey.PAIR, parseCertificate(encoded)));
    }

    private static X509Certificate parseCertificate(byte[] encoded) throws GeneralSecurityException {
        return (X509Certificate)
                CertificateFactory.getInstance("X.509").generateCertificate(new ByteArrayInputStream(encoded.clone()));
    }

    /** RSA signatures all have the same length. The key is generated only once, because that is slow. */
    private static final class RsaKey {
        static final KeyPair PAIR =
                new HeldCertificate.Builder().rsa2048().build().keyPair();
    }

    /** Returns the certificate and its key. */
    public HeldCertificate heldCertificate() {
        return certificate;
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
