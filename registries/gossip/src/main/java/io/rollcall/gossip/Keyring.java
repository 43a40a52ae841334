package io.rollcall.gossip;

import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * The encryption keys of a cluster. Data is encrypted with AES-GCM and the first key, and can be decrypted with any of
 * the keys. An empty keyring disables encryption.
 *
 * <p>Unlike memberlist, this class rejects a replayed packet as long as its nonce is still cached. A replay is not
 * detected if the original packet went to another member, because packets contain no recipient or timestamp.
 *
 * <p>This class is thread-safe, except that only one thread may call {@link #decrypt}.
 */
final class Keyring {
    /** The encryption format version. Version 0 belongs to memberlist's first protocol, which Serf does not use. */
    private static final byte VERSION = 1;

    private static final int NONCE_BYTES = 12;
    private static final int TAG_BYTES = 16;
    /** The number of bytes that encryption adds for the version, the nonce and the authentication tag. */
    static final int OVERHEAD = 1 + NONCE_BYTES + TAG_BYTES;

    private static final int NONCE_CACHE_SIZE = 1 << 16;

    private final List<String> keys;
    private final SecureRandom random = new SecureRandom();
    /** A cache of recent nonces, indexed by their low bits. A collision replaces the older nonce. */
    private final long[] nonces;

    /**
     * Creates a keyring.
     *
     * @param keys the Base64-encoded keys, each 16, 24 or 32 bytes long
     */
    Keyring(List<String> keys) {
        keys.forEach(Keyring::decodeKey);
        this.keys = new CopyOnWriteArrayList<>(keys);
        this.nonces = new long[keys.isEmpty() ? 0 : NONCE_CACHE_SIZE];
    }

    private static byte[] decodeKey(String key) {
        byte[] bytes = Base64.getDecoder().decode(key);
        if (bytes.length != 16 && bytes.length != 24 && bytes.length != 32) {
            throw new IllegalArgumentException(
                    "gossip key: " + bytes.length + " bytes (expected: 16, 24 or 32 bytes in Base64)");
        }
        return bytes;
    }

    boolean isEmpty() {
        return keys.isEmpty();
    }

    /** Returns the Base64-encoded keys, starting with the primary key. */
    List<String> keys() {
        return List.copyOf(keys);
    }

    /** Adds a key for decryption. */
    void install(String key) {
        decodeKey(key);
        if (!keys.contains(key)) {
            keys.add(key);
        }
    }

    /** Makes {@code key} the primary key, which is used for encryption. */
    void use(String key) {
        if (!keys.contains(key)) {
            throw new IllegalArgumentException("gossip key: not installed");
        }
        keys.add(0, key);
        keys.remove(keys.lastIndexOf(key));
    }

    void remove(String key) {
        if (keys.get(0).equals(key)) {
            throw new IllegalArgumentException("The primary gossip key is in use and cannot be removed.");
        }
        keys.remove(key);
    }

    /**
     * Encrypts data with the primary key.
     *
     * @param associatedData the additional authenticated data
     */
    byte[] encrypt(byte[] data, byte[] associatedData) {
        byte[] nonce = new byte[NONCE_BYTES];
        random.nextBytes(nonce);
        byte[] ciphertext = Arrays.copyOf(new byte[] {VERSION}, OVERHEAD + data.length);
        System.arraycopy(nonce, 0, ciphertext, 1, NONCE_BYTES);
        try {
            Cipher cipher = newCipher(Cipher.ENCRYPT_MODE, keys.get(0), nonce, associatedData);
            cipher.doFinal(data, 0, data.length, ciphertext, 1 + NONCE_BYTES);
            return ciphertext;
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    /**
     * Decrypts data with any of the keys.
     *
     * @throws IllegalArgumentException if no key can decrypt the data, or if the data is a replay
     */
    byte[] decrypt(byte[] ciphertext, byte[] associatedData) {
        if (ciphertext.length < OVERHEAD || ciphertext[0] != VERSION) {
            throw new IllegalArgumentException("packet: not encrypted");
        }
        byte[] nonce = Arrays.copyOfRange(ciphertext, 1, 1 + NONCE_BYTES);
        for (String key : keys) {
            try {
                byte[] data = newCipher(Cipher.DECRYPT_MODE, key, nonce, associatedData)
                        .doFinal(ciphertext, 1 + NONCE_BYTES, ciphertext.length - 1 - NONCE_BYTES);
                requireNewNonce(ByteBuffer.wrap(nonce).getLong());
                return data;
            } catch (GeneralSecurityException e) {
                // Try the next key.
            }
        }
        throw new IllegalArgumentException("packet: encrypted with none of the " + keys.size() + " keys");
    }

    private void requireNewNonce(long nonce) {
        int slot = (int) nonce & (NONCE_CACHE_SIZE - 1);
        if (nonces[slot] == nonce) {
            throw new IllegalArgumentException("packet: received before");
        }
        nonces[slot] = nonce;
    }

    private static Cipher newCipher(int mode, String key, byte[] nonce, byte[] associatedData)
            throws GeneralSecurityException {
        Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
        cipher.init(mode, new SecretKeySpec(decodeKey(key), "AES"), new GCMParameterSpec(8 * TAG_BYTES, nonce));
        cipher.updateAAD(associatedData);
        return cipher;
    }
}
