package io.kadmos.format;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

/** The hash functions that every Java runtime has. */
public final class Digests {

    private Digests() {}

    /** The hash of a text in UTF-8. */
    public static byte[] of(String algorithm, String text) {
        return named(algorithm).digest(text.getBytes(StandardCharsets.UTF_8));
    }

    /** A new digest, such as {@code SHA-256}. */
    public static MessageDigest named(String algorithm) {
        try {
            return MessageDigest.getInstance(algorithm);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java runtime has " + algorithm, e);
        }
    }
}
