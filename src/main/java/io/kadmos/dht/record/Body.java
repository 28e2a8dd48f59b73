package io.kadmos.dht.record;

import java.util.Objects;

/**
 * A stored value with the content type and content encoding that the client supplied. All three have size limits.
 *
 * @param contentEncoding the header value, such as {@code gzip}; empty if the client sent none
 */
public record Body(String contentType, String contentEncoding, Bytes value) {

    /** The longest content type, in US-ASCII characters. */
    public static final int MAX_CONTENT_TYPE = 127;
    /** The longest content encoding, in US-ASCII characters: enough for several stacked codings. */
    public static final int MAX_CONTENT_ENCODING = 64;
    /** The largest value, in bytes. */
    public static final int MAX_VALUE_BYTES = 1 << 20;
    /** The content encoding of an unencoded value. */
    public static final String NOT_ENCODED = "";
    /** The body of a tombstone. */
    public static final Body NONE = new Body("", Bytes.EMPTY);

    /** Separates the content type from the encoding where they share a field, so neither may contain it. */
    static final char SEPARATOR = 0x1f;

    /** Checks the bounds, and that both texts are US-ASCII, the encoding in which they are stored and sent. */
    public Body {
        Objects.requireNonNull(value);
        check("type", contentType, MAX_CONTENT_TYPE);
        check("encoding", contentEncoding, MAX_CONTENT_ENCODING);
        if (value.length() > MAX_VALUE_BYTES) {
            throw new IllegalArgumentException(
                    "value must be at most " + MAX_VALUE_BYTES + " bytes, not " + value.length());
        }
    }

    /** A value without a content encoding. */
    public Body(String contentType, Bytes value) {
        this(contentType, NOT_ENCODED, value);
    }

    private static void check(String what, String text, int limit) {
        if (text.length() > limit) {
            throw new IllegalArgumentException(
                    "content " + what + " must be at most " + limit + " characters, not " + text.length());
        }
        for (int i = 0; i < text.length(); i++) {
            if (text.charAt(i) >= 0x80 || text.charAt(i) == SEPARATOR) {
                throw new IllegalArgumentException("a content " + what + " must be US-ASCII, without a unit separator");
            }
        }
    }
}
