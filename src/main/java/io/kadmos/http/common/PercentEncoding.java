package io.kadmos.http.common;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Checks that a percent-encoded path or query is UTF-8. A decoder that substitutes replacement characters would map
 * different requests to the same one. Stateless.
 */
public final class PercentEncoding {

    private static final int HEX = 16;
    private static final Pattern BROKEN = Pattern.compile("%(?![0-9A-Fa-f]{2})");

    private PercentEncoding() {}

    /** Whether a raw path or query is UTF-8 when it is decoded. A percent sign that begins no escape is itself. */
    public static boolean isUtf8(@Nullable String raw) {
        if (raw == null || isPlain(raw)) {
            return true;
        }
        try {
            StandardCharsets.UTF_8.newDecoder().decode(decode(raw));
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

    private static ByteBuffer decode(String raw) {
        byte[] given = raw.getBytes(StandardCharsets.ISO_8859_1);
        ByteBuffer decoded = ByteBuffer.allocate(given.length);
        for (int i = 0; i < given.length; i++) {
            int escaped = given[i] == '%' ? escaped(given, i + 1) : -1;
            decoded.put(escaped < 0 ? given[i] : (byte) escaped);
            i += escaped < 0 ? 0 : 2;
        }
        return decoded.flip();
    }

    private static int escaped(byte[] given, int from) {
        int high = from + 1 < given.length ? Character.digit(given[from], HEX) : -1;
        int low = high < 0 ? -1 : Character.digit(given[from + 1], HEX);
        return low < 0 ? -1 : high * HEX + low;
    }
}
