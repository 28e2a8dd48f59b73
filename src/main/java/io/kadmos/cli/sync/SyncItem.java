package io.kadmos.cli.sync;

import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;

import io.kadmos.format.Digests;

/** One version of a file or of a key's value. Reading it fails once that version has been replaced. */
interface SyncItem {

    /** The largest value in a listing. */
    int MAX_SMALL_BYTES = 64 << 10;

    /** The path or the key. */
    String location();

    /** Differs after each write of the location. */
    String version();

    long bytes();

    InputStream open() throws IOException;

    /** The SHA-256 of a small item. */
    default byte[] digest() throws IOException {
        try (InputStream in = open()) {
            return digest(in.readAllBytes());
        }
    }

    static byte[] digest(byte[] bytes) {
        return Digests.named("SHA-256").digest(bytes);
    }

    /** Compares the bytes of two items in constant memory. */
    default boolean hasBytesOf(SyncItem other) throws IOException {
        if (bytes() != other.bytes()) {
            return false;
        }
        if (bytes() <= MAX_SMALL_BYTES) {
            return Arrays.equals(digest(), other.digest());
        }
        byte[] own = new byte[MAX_SMALL_BYTES];
        byte[] others = new byte[MAX_SMALL_BYTES];
        try (InputStream first = open(); InputStream second = other.open()) {
            for (int length = own.length; length > 0;) {
                length = first.readNBytes(own, 0, own.length);
                if (!Arrays.equals(own, 0, length, others, 0, second.readNBytes(others, 0, others.length))) {
                    return false;
                }
            }
        }
        return true;
    }
}
