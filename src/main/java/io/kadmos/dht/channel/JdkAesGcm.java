package io.kadmos.dht.channel;

import java.security.GeneralSecurityException;
import javax.crypto.Cipher;
import javax.crypto.SecretKey;
import javax.crypto.spec.GCMParameterSpec;

import io.kadmos.dht.runtime.AesGcm;

/** The JDK's AES-GCM. It repeats the key expansion whenever the key changes, so each key should have an instance. */
public final class JdkAesGcm implements AesGcm {

    private final Cipher cipher;

    public JdkAesGcm() {
        try {
            cipher = Cipher.getInstance("AES/GCM/NoPadding");
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every Java platform must offer AES-GCM", e);
        }
    }

    @Override
    public void encrypt(SecretKey key, byte[] nonce, byte[] associated, byte[] bytes, int offset)
            throws GeneralSecurityException {
        cipher.init(Cipher.ENCRYPT_MODE, key, new GCMParameterSpec(TAG_BYTES * Byte.SIZE, nonce));
        cipher.updateAAD(associated);
        cipher.doFinal(bytes, offset, bytes.length - offset - TAG_BYTES, bytes, offset);
    }

    @Override
    public int decrypt(SecretKey key, byte[] nonce, byte[] associated, byte[] bytes, int offset, byte[] plaintext)
            throws GeneralSecurityException {
        cipher.init(Cipher.DECRYPT_MODE, key, new GCMParameterSpec(TAG_BYTES * Byte.SIZE, nonce));
        cipher.updateAAD(associated);
        return cipher.doFinal(bytes, offset, bytes.length - offset, plaintext, 0);
    }
}
