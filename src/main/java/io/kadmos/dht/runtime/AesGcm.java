package io.kadmos.dht.runtime;

import java.security.GeneralSecurityException;
import javax.crypto.SecretKey;

/**
 * AES-GCM with a 128-bit tag. Every implementation produces the same bytes, so the choice affects only speed. An
 * instance belongs to one thread.
 */
public interface AesGcm {

    /** The length of the tag that follows the ciphertext. */
    int TAG_BYTES = 16;

    /** Encrypts the bytes from {@code offset} in place, and writes the tag to the last {@link #TAG_BYTES} bytes. */
    void encrypt(SecretKey key, byte[] nonce, byte[] associated, byte[] bytes, int offset)
            throws GeneralSecurityException;

    /**
     * Decrypts the bytes from {@code offset} to the start of {@code plaintext}, and returns their number.
     *
     * @throws javax.crypto.AEADBadTagException if the bytes are not authentic
     */
    int decrypt(SecretKey key, byte[] nonce, byte[] associated, byte[] bytes, int offset, byte[] plaintext)
            throws GeneralSecurityException;
}
