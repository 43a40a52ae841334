package io.rollcall.mock.internal.server;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.Base64;
import java.util.Collection;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;

/** Loads a server certificate and private key from PEM files. */
public final class ServerIdentity {
    private static final Pattern PEM_KEY =
            Pattern.compile("-----BEGIN PRIVATE KEY-----([A-Za-z0-9+/=\\s]+)-----END PRIVATE KEY-----");
    private static final char[] NO_PASSWORD = {};

    private ServerIdentity() {}

    /**
     * Creates an SSL context that presents the given certificate.
     *
     * @param chain a PEM file that starts with the server's certificate
     * @param key a PEM file with the unencrypted PKCS #8 private key
     * @throws IllegalArgumentException if a file is unreadable or invalid, or the key does not match the certificate
     */
    public static SSLContext of(Path chain, Path key) {
        try {
            Certificate[] certificates = readCertificates(chain);
            String algorithm = certificates[0].getPublicKey().getAlgorithm();
            KeyStore store = KeyStore.getInstance("PKCS12");
            store.load(null, null);
            store.setKeyEntry("registry", readKey(key, algorithm), NO_PASSWORD, certificates);
            KeyManagerFactory keyManagers = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
            keyManagers.init(store, NO_PASSWORD);
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(keyManagers.getKeyManagers(), null, null);
            return context;
        } catch (GeneralSecurityException | IOException e) {
            throw new IllegalArgumentException(
                    "certificate: " + chain + " with key " + key
                            + " (expected: a matching certificate and key in PEM format; " + e + ")",
                    e);
        }
    }

    private static Certificate[] readCertificates(Path chain) throws IOException, GeneralSecurityException {
        Collection<? extends Certificate> certificates = CertificateFactory.getInstance("X.509")
                .generateCertificates(new ByteArrayInputStream(Files.readAllBytes(chain)));
        if (certificates.isEmpty()) {
            throw new IllegalArgumentException("certificate: " + chain + " has no BEGIN CERTIFICATE block.");
        }
        return certificates.toArray(Certificate[]::new);
    }

    private static PrivateKey readKey(Path file, String algorithm) throws IOException, GeneralSecurityException {
        Matcher pem = PEM_KEY.matcher(Files.readString(file, StandardCharsets.ISO_8859_1));
        if (!pem.find()) {
            throw new IllegalArgumentException("key: " + file + " has no BEGIN PRIVATE KEY block."
                    + " Next: openssl pkcs8 -topk8 -nocrypt -in " + file + " -out key.pem");
        }
        byte[] keyBytes = Base64.getMimeDecoder().decode(pem.group(1));
        return KeyFactory.getInstance(algorithm).generatePrivate(new PKCS8EncodedKeySpec(keyBytes));
    }
}
