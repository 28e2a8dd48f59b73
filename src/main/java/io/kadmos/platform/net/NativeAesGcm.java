package io.kadmos.platform.net;

import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.Provider;
import java.util.Optional;
import java.util.function.Supplier;
import javax.crypto.Cipher;
import javax.crypto.SecretKey;
import javax.crypto.spec.GCMParameterSpec;
import org.conscrypt.Conscrypt;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import io.kadmos.dht.runtime.AesGcm;

/**
 * BoringSSL's AES-GCM, through Conscrypt. The JDK's implementation uses the processor's AES instructions only after the
 * optimizing compiler has compiled it, and is about a hundred times slower until then. The provider is not installed,
 * so TLS does not use it. One instance serves all keys.
 */
public final class NativeAesGcm implements AesGcm {

    private static final Logger LOG = LoggerFactory.getLogger(NativeAesGcm.class);
    private static final int MAX_DATAGRAM_BYTES = 0xffff;

    private final Cipher cipher;
    /** Conscrypt would copy an array several times, including its unused part. */
    private final ByteBuffer input = ByteBuffer.allocateDirect(MAX_DATAGRAM_BYTES);
    private final ByteBuffer output = ByteBuffer.allocateDirect(MAX_DATAGRAM_BYTES);

    private NativeAesGcm(Cipher cipher) {
        this.cipher = cipher;
    }

    /**
     * Loads the native library. Returns empty if there is none for this platform, if it cannot be unpacked, or if the
     * JDK accepts only signed providers, as Oracle's does.
     */
    public static Optional<AesGcm> load() {
        return load(() -> {
            Conscrypt.checkAvailability();
            return Conscrypt.newProvider();
        });
    }

    static Optional<AesGcm> load(Supplier<Provider> provider) {
        try {
            return Optional.of(new NativeAesGcm(Cipher.getInstance("AES/GCM/NoPadding", provider.get())));
        } catch (GeneralSecurityException | RuntimeException | LinkageError e) {
            LOG.info("using the JDK's cipher, which is slow for the first minute under load, because the native"
                    + " library cannot be loaded: {}", e.toString());
            return Optional.empty();
        }
    }

    @Override
    public void encrypt(SecretKey key, byte[] nonce, byte[] associated, byte[] bytes, int offset)
            throws GeneralSecurityException {
        input.clear().put(bytes, offset, bytes.length - offset - TAG_BYTES);
        output.get(0, bytes, offset, run(Cipher.ENCRYPT_MODE, key, nonce, associated));
    }

    @Override
    public int decrypt(SecretKey key, byte[] nonce, byte[] associated, byte[] bytes, int offset, byte[] plaintext)
            throws GeneralSecurityException {
        input.clear().put(bytes, offset, bytes.length - offset);
        int length = run(Cipher.DECRYPT_MODE, key, nonce, associated);
        output.get(0, plaintext, 0, length);
        return length;
    }

    private int run(int mode, SecretKey key, byte[] nonce, byte[] associated) throws GeneralSecurityException {
        cipher.init(mode, key, new GCMParameterSpec(TAG_BYTES * Byte.SIZE, nonce));
        cipher.updateAAD(associated);
        return cipher.doFinal(input.flip(), output.clear());
    }
}
