package io.kadmos.http.common;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Decodes a path or query, and checks that it is UTF-8. A decoder that substitutes replacement characters would map
 * different requests to the same one. Stateless.
 */
public final class PercentEncoding {

    private static final Pattern BROKEN = Pattern.compile("%(?![0-9A-Fa-f]{2})");

    private PercentEncoding() {}

    /** Whether a raw path or query is UTF-8 when it is decoded. A percent sign that begins no escape is itself. */
    public static boolean isUtf8(@Nullable String raw) {
        if (raw == null || isPlain(raw)) {
            return true;
        }
        try {
            StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(decode(raw)));
            return true;
        } catch (CharacterCodingException e) {
            return false;
        }
    }

    /** Whether a percent sign starts no valid escape. Decoders disagree on what that means. */
    public static boolean isBroken(String raw) {
        return raw.indexOf('%') >= 0 && BROKEN.matcher(raw).find();
    }

    private static boolean isPlain(String raw) {
        for (int i = 0; i < raw.length(); i++) {
            if (raw.charAt(i) == '%' || raw.charAt(i) >= 0x80) {
                return false;
            }
        }
        return true;
    }

    /** The bytes of a raw text, which has one character per byte. A percent sign that begins no escape is itself. */
    static byte[] decode(String raw) {
        byte[] bytes = raw.getBytes(StandardCharsets.ISO_8859_1);
        int length = 0;
        for (int i = 0; i < bytes.length; i++) {
            if (bytes[i] == '%' && i + 2 < bytes.length && HexFormat.isHexDigit(bytes[i + 1])
                    && HexFormat.isHexDigit(bytes[i + 2])) {
                bytes[length++] = (byte) HexFormat.fromHexDigits(raw, i + 1, i + 3);
                i += 2;
            } else {
                bytes[length++] = bytes[i];
            }
        }
        return Arrays.copyOf(bytes, length);
    }
}
