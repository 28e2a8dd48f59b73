package io.kadmos.dht.id;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HexFormat;

import org.jspecify.annotations.Nullable;

/**
 * An immutable key: 1 to 512 bytes of valid UTF-8. Keys are compared byte by byte, without case folding or
 * normalization. Keys that start with a zero byte are internal, and clients cannot address them: idempotency records
 * (protocol.md R19), upload records and chunks (protocol.md L1), the records and results of transactions, and the
 * registers of the access document (protocol.md D1).
 */
public final class Key implements Comparable<Key> {

    /** The longest key, in bytes. */
    public static final int MAX_BYTES = 512;

    /** The start of the keys of upload records and chunks. */
    public static final String UPLOAD_PREFIX = "\0u";
    /** The start of the keys of the access document. */
    public static final String ACCESS_PREFIX = "\0s";

    /** The first character of an internal key. */
    private static final char INTERNAL = 0;
    /** The start of a key that names its slot: one hexadecimal digit for the slot's bits, and four for its index. */
    private static final String SLOT_NAMED = "\0i";
    private static final int SLOT_NAME_END = SLOT_NAMED.length() + 5;
    private static final HexFormat HEX = HexFormat.of();
    /** The upload prefix, an upload ID and an index. */
    private static final int CHUNK_KEY_BYTES = 50;

    private final byte[] utf8;
    /** Computed at its first use, which a listing often saves. A race only computes it twice. */
    private @Nullable Id id;

    /** The order of rows on a disk: by key id, then by the bytes of the key. */
    public static final Comparator<Key> BY_ID = (one, other) -> {
        int order = one.id().compareTo(other.id());
        return order != 0 ? order : one.compareTo(other);
    };

    private Key(byte[] utf8) {
        if (utf8.length == 0 || utf8.length > MAX_BYTES) {
            throw new IllegalArgumentException("key must be 1 to " + MAX_BYTES + " bytes, not " + utf8.length);
        }
        this.utf8 = utf8;
    }

    /**
     * The key with this text.
     *
     * @throws IllegalArgumentException if it is empty, too long or not valid Unicode
     */
    public static Key of(String text) {
        return ofUtf8(text.getBytes(StandardCharsets.UTF_8));
    }

    /**
     * The key with these bytes, which are copied.
     *
     * @throws IllegalArgumentException if they are not a key
     */
    public static Key ofUtf8(byte[] utf8) {
        if (!isAscii(utf8)) {
            try {
                StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(utf8));
            } catch (CharacterCodingException e) {
                throw new IllegalArgumentException("a key must be valid UTF-8", e);
            }
        }
        return new Key(utf8.clone());
    }

    private static boolean isAscii(byte[] text) {
        for (byte each : text) {
            if (each < 0) {
                return false;
            }
        }
        return true;
    }

    /** The key of a write's idempotency record, which names its slot. */
    public static Key idempotencyRecord(String write, IdPrefix slot) {
        return of(SLOT_NAMED + HEX.toLowHexDigit(slot.bits() - 1) + HEX.toHexDigits((short) slot.value()) + write);
    }

    /** The key of a write's idempotency record in a cluster without slot prefixes (protocol.md U2). */
    public static Key searchIdempotencyRecord(String write, IdPrefix slot) {
        return withSuffix(INTERNAL + write, slot);
    }

    /**
     * Appends numbers of 8 hexadecimal digits to an ASCII text, in order, and returns the first key whose hash has the
     * prefix. This places a key in a chosen slot although nodes only hash the key.
     */
    public static Key withSuffix(String start, IdPrefix slot) {
        byte[] utf8 = (start + HEX.toHexDigits(0)).getBytes(StandardCharsets.US_ASCII);
        byte[] hash = new byte[Id.BYTES];
        Sha1 sha1 = new Sha1();
        sha1.hash(utf8, hash);
        for (int number = 1; !slot.starts(hash); number++) {
            int position = utf8.length;
            for (int rest = number; rest != 0; rest >>>= 4) {
                utf8[--position] = (byte) HEX.toLowHexDigit(rest);
            }
            sha1.hash(utf8, hash);
        }
        return new Key(utf8);
    }

    /** Whether this is a key that no client can address. */
    public boolean isInternal() {
        return utf8[0] == INTERNAL;
    }

    /** Whether this is the key of an upload record or a chunk. */
    public boolean isOfUpload() {
        return isInternal() && utf8.length > 1 && utf8[1] == UPLOAD_PREFIX.charAt(1);
    }

    /** Whether this is the key of a register of the access document. */
    public boolean isOfAccessDocument() {
        return isInternal() && utf8.length > 1 && utf8[1] == ACCESS_PREFIX.charAt(1);
    }

    /** Whether this is the key of a chunk of a large value. */
    public boolean isChunk() {
        return isOfUpload() && utf8.length == CHUNK_KEY_BYTES;
    }

    /** The point of the key space at which the key is placed. */
    public Id id() {
        Id known = id;
        if (known == null) {
            known = inNamedSlot(Id.ofKey(utf8));
            id = known;
        }
        return known;
    }

    /** Replaces the leading bits of the key's hash if the key names a slot. */
    private Id inNamedSlot(Id hash) {
        if (!isInternal() || utf8.length < SLOT_NAME_END || utf8[1] != SLOT_NAMED.charAt(1)) {
            return hash;
        }
        long name = 0;
        for (int i = SLOT_NAMED.length(); i < SLOT_NAME_END; i++) {
            if (!HexFormat.isHexDigit(utf8[i])) {
                return hash;
            }
            name = name << 4 | HexFormat.fromHexDigit(utf8[i]);
        }
        int bits = (int) (name >>> Short.SIZE) + 1;
        return new Id((name << (Long.SIZE - bits)) | (hash.high() & (-1L >>> bits)), hash.middle(), hash.low());
    }

    /** The length of the key in bytes. */
    public int length() {
        return utf8.length;
    }

    /** Appends the bytes of the key, without their length. */
    public void writeTo(ByteBuffer buffer) {
        buffer.put(utf8);
    }

    /** The bytes of the key, copied. */
    public byte[] utf8() {
        return utf8.clone();
    }

    /** The key as text. */
    public String text() {
        return new String(utf8, StandardCharsets.UTF_8);
    }

    @Override
    public int compareTo(Key other) {
        return Arrays.compareUnsigned(utf8, other.utf8);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Key key && Arrays.equals(utf8, key.utf8);
    }

    @Override
    public int hashCode() {
        return id().hashCode();
    }

    /** The short id only: a whole key may be confidential and must not appear in a log. */
    @Override
    public String toString() {
        return "key " + id().shortHex();
    }
}
