package io.rollcall.mock.internal.server;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyException;
import java.security.KeyFactory;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;

/** Loads a server certificate and private key from PEM files. */
public final class ServerIdentity {
    private static final Pattern CERTIFICATE = block("CERTIFICATE");
    private static final Pattern KEY = block("PRIVATE KEY");
    private static final int MAX_BYTES = 1 << 20;
    private static final char[] NO_PASSWORD = {};

    private ServerIdentity() {}

    private static Pattern block(String label) {
        return Pattern.compile("-----BEGIN " + label + "-----([A-Za-z0-9+/=\\s]+)-----END " + label + "-----");
    }

    /**
     * Creates an SSL context that presents the given certificate.
     *
     * @param chain a PEM file that starts with the server's certificate
     * @param key a PEM file with the unencrypted PKCS #8 private key, which can be the same file
     * @throws IllegalArgumentException if a file is unreadable or invalid, or the key does not match the certificate
     */
    public static SSLContext of(Path chain, Path key) {
        try {
            Certificate[] certificates = readCertificates(chain);
            PrivateKey privateKey = readKey(key, certificates[0].getPublicKey().getAlgorithm());
            requireMatch(certificates[0], privateKey);
            KeyStore store = KeyStore.getInstance("PKCS12");
            store.load(null, null);
            store.setKeyEntry("registry", privateKey, NO_PASSWORD, certificates);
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
        List<Certificate> certificates = new ArrayList<>();
        Matcher pem = CERTIFICATE.matcher(readPem(chain));
        while (pem.find()) {
            byte[] der = Base64.getMimeDecoder().decode(pem.group(1));
            certificates.add(
                    CertificateFactory.getInstance("X.509").generateCertificate(new ByteArrayInputStream(der)));
        }
        if (certificates.isEmpty()) {
            throw new IllegalArgumentException("certificate: " + chain + " has no BEGIN CERTIFICATE block.");
        }
        return certificates.toArray(Certificate[]::new);
    }

    private static PrivateKey readKey(Path file, String algorithm) throws IOException, GeneralSecurityException {
        Matcher pem = KEY.matcher(readPem(file));
        if (!pem.find()) {
            throw new IllegalArgumentException("key: " + file + " has no BEGIN PRIVATE KEY block."
                    + " Next: openssl pkcs8 -topk8 -nocrypt -in " + file + " -out key.pem");
        }
        byte[] keyBytes = Base64.getMimeDecoder().decode(pem.group(1));
        return KeyFactory.getInstance(algorithm).generatePrivate(new PKCS8EncodedKeySpec(keyBytes));
    }

    /** Returns the ASCII characters of a file. That is all that PEM needs, whatever the file's encoding is. */
    private static String readPem(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            byte[] content = in.readNBytes(MAX_BYTES + 1);
            if (content.length > MAX_BYTES) {
                throw new IOException(file + " is too large, and may have at most " + (MAX_BYTES >> 10) + " KiB");
            }
            return new String(content, StandardCharsets.US_ASCII).replace("\0", "");
        }
    }

    /** Signs with the key, because the server would otherwise start, and then fail every handshake. */
    private static void requireMatch(Certificate certificate, PrivateKey key) throws GeneralSecurityException {
        String algorithm = switch (key.getAlgorithm()) {
            case "EC" -> "SHA256withECDSA";
            case "RSA", "RSASSA-PSS" -> "SHA256withRSA";
            case "DSA" -> "SHA256withDSA";
            default -> key.getAlgorithm();
        };
        Signature signature = Signature.getInstance(algorithm);
        signature.initSign(key);
        signature.update((byte) 1);
        byte[] proof = signature.sign();
        signature.initVerify(certificate.getPublicKey());
        signature.update((byte) 1);
        if (!signature.verify(proof)) {
            throw new KeyException("the key does not match the first certificate");
        }
    }
}
