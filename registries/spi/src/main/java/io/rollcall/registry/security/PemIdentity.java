package io.rollcall.registry.security;

import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.List;
import javax.net.ssl.X509KeyManager;
import org.jspecify.annotations.Nullable;

/**
 * A client certificate and its private key, loaded from PEM files. During the TLS handshake, the server lists the
 * certificate issuers that it accepts. This class ignores that list and sends the certificate anyway, because some
 * servers send an incomplete list. This class is immutable.
 */
record PemIdentity(List<X509Certificate> chain, PrivateKey key) implements X509KeyManager {
    private static final String ALIAS = "own";

    /**
     * Loads a certificate chain and its key.
     *
     * @throws IllegalArgumentException if the key does not match the certificate, for example during a rotation
     */
    static PemIdentity of(PemFile chainPem, PemFile keyPem) {
        List<X509Certificate> chain = chainPem.certificates();
        PrivateKey key = keyPem.key(chain.get(0).getPublicKey());
        if (!matches(chain.get(0), key)) {
            throw PemFile.invalidPem(
                    keyPem.name(), "the key does not match the first certificate in " + chainPem, null);
        }
        return new PemIdentity(chain, key);
    }

    /** Returns whether the key matches the certificate, by signing and verifying a test message. */
    private static boolean matches(X509Certificate certificate, PrivateKey key) {
        String algorithm = switch (key.getAlgorithm()) {
            case "RSA" -> "SHA256withRSA";
            case "EC" -> "SHA256withECDSA";
            default -> key.getAlgorithm();
        };
        try {
            Signature signature = Signature.getInstance(algorithm);
            signature.initSign(key);
            signature.update((byte) 1);
            byte[] signatureBytes = signature.sign();
            signature.initVerify(certificate.getPublicKey());
            signature.update((byte) 1);
            return signature.verify(signatureBytes);
        } catch (GeneralSecurityException e) {
            return false;
        }
    }

    @Override
    public @Nullable String chooseClientAlias(
            String[] keyTypes, Principal @Nullable [] issuers, @Nullable Socket socket) {
        return Arrays.asList(keyTypes).contains(key.getAlgorithm()) ? ALIAS : null;
    }

    @Override
    public String[] getClientAliases(String keyType, Principal @Nullable [] issuers) {
        return new String[] {ALIAS};
    }

    @Override
    public X509Certificate[] getCertificateChain(String alias) {
        return chain.toArray(X509Certificate[]::new);
    }

    @Override
    public PrivateKey getPrivateKey(String alias) {
        return key;
    }

    /** Returns no aliases, because this key manager is used only by clients. */
    @Override
    public String[] getServerAliases(String keyType, Principal @Nullable [] issuers) {
        return new String[0];
    }

    /** Returns null, because this key manager is used only by clients. */
    @Override
    public @Nullable String chooseServerAlias(String keyType, Principal @Nullable [] issuers, @Nullable Socket socket) {
        return null;
    }

    /** Returns a string that does not reveal the key. */
    @Override
    public String toString() {
        return ALIAS;
    }
}
