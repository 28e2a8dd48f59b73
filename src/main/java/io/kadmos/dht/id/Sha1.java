package io.kadmos.dht.id;

import java.security.DigestException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

/**
 * A reusable SHA-1 digest, Kademlia's hash function. It only maps keys and nodes into the key space; the safety of the
 * protocol does not depend on it. Not thread-safe.
 */
final class Sha1 {

    /** A prototype that is only cloned: cloning costs a tenth of looking up the algorithm. */
    private static final MessageDigest UNUSED = unused();

    private final MessageDigest digest;

    Sha1() {
        try {
            digest = (MessageDigest) UNUSED.clone();
        } catch (CloneNotSupportedException e) {
            throw new IllegalStateException("the SHA-1 implementation must be cloneable", e);
        }
    }

    private static MessageDigest unused() {
        try {
            return MessageDigest.getInstance("SHA-1");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java platform must offer SHA-1", e);
        }
    }

    /** Writes the hash of a text into an array of {@link Id#BYTES} bytes, without allocating. */
    void hash(byte[] text, byte[] result) {
        digest.update(text);
        try {
            digest.digest(result, 0, Id.BYTES);
        } catch (DigestException e) {
            throw new IllegalStateException("a SHA-1 hash must have " + Id.BYTES + " bytes", e);
        }
    }

    Id of(byte[]... parts) {
        for (byte[] part : parts) {
            digest.update(part);
        }
        return Id.fromBytes(digest.digest(), 0);
    }
}
