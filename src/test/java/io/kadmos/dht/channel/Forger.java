package io.kadmos.dht.channel;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;
import javax.crypto.AEADBadTagException;
import javax.crypto.Cipher;
import javax.crypto.SecretKey;
import javax.crypto.spec.GCMParameterSpec;

import io.kadmos.dht.id.Id;

/** Modifies encrypted datagrams in transit, which only a process with the cluster secret can do. */
public final class Forger {

    private static final int PACKET_NUMBER_OFFSET = 12;
    private static final int INSTANCE_OFFSET = 4;
    private static final int NONCE_BYTES = 12;
    private static final int CLUSTER_HASH_BYTES = 16;

    private final SessionKeys sessionKeys = new SessionKeys();
    private final Map<Long, SecretKey> keys = new HashMap<>();
    private final Keyring keyring;
    private final byte[] clusterHash;

    public Forger(String clusterName, Keyring keyring) {
        this.keyring = keyring;
        this.clusterHash = Arrays.copyOf(Hashes.sha256(clusterName.getBytes(StandardCharsets.UTF_8)),
                CLUSTER_HASH_BYTES);
    }

    /**
     * Decrypts a datagram, lets the callback modify its frames in place, and encrypts it again under the same header.
     * Returns false if decryption fails, as it does for a datagram addressed to another node.
     */
    public boolean alter(byte[] datagram, Id destination, Consumer<ByteBuffer> frames) {
        try {
            byte[] opened = cipher(Cipher.DECRYPT_MODE, datagram, destination).doFinal(datagram,
                    DatagramCipher.HEADER_BYTES,
                    datagram.length - DatagramCipher.HEADER_BYTES);
            frames.accept(ByteBuffer.wrap(opened, Id.BYTES, opened.length - Id.BYTES).slice());
            cipher(Cipher.ENCRYPT_MODE, datagram, destination).doFinal(opened, 0, opened.length, datagram,
                    DatagramCipher.HEADER_BYTES);
            return true;
        } catch (AEADBadTagException _) {
            return false;
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("cannot alter a datagram of " + datagram.length + " bytes", e);
        }
    }

    private Cipher cipher(int mode, byte[] datagram, Id destination) throws GeneralSecurityException {
        ByteBuffer header = ByteBuffer.wrap(datagram);
        SecretKey key = keys.computeIfAbsent(header.getLong(INSTANCE_OFFSET),
                instance -> sessionKeys.derive(keyring.primary(), instance));
        Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
        cipher.init(mode, key,
                new GCMParameterSpec(DatagramCipher.TAG_BYTES * Byte.SIZE, ByteBuffer.allocate(NONCE_BYTES)
                        .putLong(NONCE_BYTES - Long.BYTES, header.getLong(PACKET_NUMBER_OFFSET)).array()));
        cipher.updateAAD(datagram, 0, DatagramCipher.HEADER_BYTES);
        cipher.updateAAD(clusterHash);
        boolean isAddressed = Byte.toUnsignedInt(datagram[0]) == DatagramCipher.MAGIC_ADDRESSED;
        ByteBuffer context = ByteBuffer.allocate(Id.BYTES);
        (isAddressed ? destination : Id.ZERO).writeTo(context);
        cipher.updateAAD(context.array());
        return cipher;
    }
}
