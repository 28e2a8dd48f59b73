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
    /**
     * Conscrypt copies an array several times, including its unused part, but calls back into Java several times for a
     * buffer. Up to the size of an Ethernet frame, copying is cheaper.
     */
    private final byte[] smallOutput = new byte[1_400];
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
        init(Cipher.ENCRYPT_MODE, key, nonce, associated);
        run(bytes, offset, bytes.length - offset - TAG_BYTES, bytes, offset);
    }

    @Override
    public int decrypt(SecretKey key, byte[] nonce, byte[] associated, byte[] bytes, int offset, byte[] plaintext)
            throws GeneralSecurityException {
        init(Cipher.DECRYPT_MODE, key, nonce, associated);
        return run(bytes, offset, bytes.length - offset, plaintext, 0);
    }

    private void init(int mode, SecretKey key, byte[] nonce, byte[] associated) throws GeneralSecurityException {
        cipher.init(mode, key, new GCMParameterSpec(TAG_BYTES * Byte.SIZE, nonce));
        cipher.updateAAD(associated);
    }

    private int run(byte[] from, int offset, int length, byte[] to, int toOffset) throws GeneralSecurityException {
        if (from.length <= smallOutput.length) {
            int written = cipher.doFinal(from, offset, length, smallOutput, 0);
            System.arraycopy(smallOutput, 0, to, toOffset, written);
            return written;
        }
        int written = cipher.doFinal(input.clear().put(from, offset, length).flip(), output.clear());
        output.get(0, to, toOffset, written);
        return written;
    }
}
