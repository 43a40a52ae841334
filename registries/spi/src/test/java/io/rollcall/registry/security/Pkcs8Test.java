package io.rollcall.registry.security;

import static org.assertj.core.api.Assertions.assertThat;

import java.math.BigInteger;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PublicKey;
import java.security.Signature;
import java.security.interfaces.DSAPublicKey;
import java.security.spec.RSAPrivateCrtKeySpec;
import java.security.spec.RSAPublicKeySpec;
import java.util.Arrays;
import java.util.Base64;
import javax.crypto.interfaces.DHPublicKey;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class Pkcs8Test {

    /** The parameter {@code header} is the length of the PKCS #8 prefix before the key. */
    @ParameterizedTest
    @CsvSource({"RSA, 2048, 26", "RSA, 4096, 26", "EC, 256, 28", "EC, 384, 25"})
    void traditionalKeysAreRead(String algorithm, int size, int header) throws GeneralSecurityException {
        KeyPair pair = algorithm.equals("RSA") ? rsa(size) : generateKeyPair(algorithm, size);
        byte[] pkcs8Key = pair.getPrivate().getEncoded();
        byte[] traditionalKey = Arrays.copyOfRange(pkcs8Key, header, pkcs8Key.length);
        String pem = "-----BEGIN %s PRIVATE KEY-----\n%s\n-----END %s PRIVATE KEY-----\n"
                .formatted(algorithm, Base64.getMimeEncoder().encodeToString(traditionalKey), algorithm);

        assertThat(new PemFile("key", pem).key(pair.getPublic())).isEqualTo(pair.getPrivate());
    }

    /** Unlike the JDK, OpenSSL includes the public key, so its keys have more than 127 bytes. */
    @ParameterizedTest
    @ValueSource(strings = {"prime256v1", "secp384r1", "secp521r1"})
    void readsEcKeyThatOpenSslWrote(String curve) throws Exception {
        PemFile file =
                PemFile.read(Path.of(Pkcs8Test.class.getResource(curve + ".pem").toURI()));
        PublicKey publicKey = file.certificates().get(0).getPublicKey();
        Signature ecdsa = Signature.getInstance("SHA256withECDSA");

        ecdsa.initSign(file.key(publicKey));
        byte[] signature = ecdsa.sign();

        ecdsa.initVerify(publicKey);
        assertThat(ecdsa.verify(signature)).isTrue();
    }

    private static KeyPair generateKeyPair(String algorithm, int size) throws GeneralSecurityException {
        KeyPairGenerator generator = KeyPairGenerator.getInstance(algorithm);
        generator.initialize(size);
        return generator.generateKeyPair();
    }

    /**
     * Builds an RSA key from primes that the JDK ships for other algorithms, because generating primes takes seconds.
     */
    private static KeyPair rsa(int size) throws GeneralSecurityException {
        BigInteger p = ((DSAPublicKey) generateKeyPair("DSA", size / 2).getPublic())
                .getParams()
                .getP();
        BigInteger q = ((DHPublicKey) generateKeyPair("DH", size / 2).getPublic())
                .getParams()
                .getP();
        BigInteger p1 = p.subtract(BigInteger.ONE);
        BigInteger q1 = q.subtract(BigInteger.ONE);
        BigInteger n = p.multiply(q);
        BigInteger e = BigInteger.valueOf(65_537);
        BigInteger d = e.modInverse(p1.multiply(q1));
        assertThat(n.bitLength()).isEqualTo(size);
        KeyFactory keys = KeyFactory.getInstance("RSA");
        return new KeyPair(
                keys.generatePublic(new RSAPublicKeySpec(n, e)),
                keys.generatePrivate(new RSAPrivateCrtKeySpec(n, e, d, p, q, d.mod(p1), d.mod(q1), q.modInverse(p))));
    }
}
