package io.kadmos.config.settings;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Reads files that settings name: UTF-8, or UTF-16 with a byte order mark, which is what Windows PowerShell writes. A
 * failure is an {@link IllegalArgumentException} with the reason in one line.
 */
public final class SettingFiles {

    /** The requirement in an error about a wrong encoding. */
    public static final String ENCODINGS = "it must be text in UTF-8, or in UTF-16 with a byte order mark";

    private SettingFiles() {}

    /** The text of a file, without a byte order mark. */
    public static String text(Path file, int maxBytes) {
        String text = secret(file, maxBytes);
        if (text.indexOf('\0') >= 0) {
            throw new IllegalArgumentException(file + " contains zero bytes: " + ENCODINGS);
        }
        return text.startsWith("\uFEFF") ? text.substring(1) : text;
    }

    /** The text of a file with every character that a key may depend on, a UTF-8 byte order mark included. */
    static String secret(Path file, int maxBytes) {
        byte[] bytes = bytes(file, maxBytes);
        Charset charset = hasUtf16Mark(bytes) ? StandardCharsets.UTF_16 : StandardCharsets.UTF_8;
        CharBuffer text = CharBuffer.allocate(bytes.length);
        boolean isMalformed = charset.newDecoder().decode(ByteBuffer.wrap(bytes), text, true).isError();
        text.flip();
        if (isMalformed) {
            long line = 1 + text.chars().filter(each -> each == '\n').count();
            throw new IllegalArgumentException(file + " is not valid " + charset + " in line " + line + ": "
                    + ENCODINGS);
        }
        return text.toString();
    }

    private static boolean hasUtf16Mark(byte[] bytes) {
        char first = bytes.length < 2 ? 0 : ByteBuffer.wrap(bytes).getChar();
        return first == 0xFEFF || first == 0xFFFE;
    }

    private static byte[] bytes(Path file, int maxBytes) {
        try (InputStream in = Files.newInputStream(file)) {
            byte[] bytes = in.readNBytes(maxBytes + 1);
            if (bytes.length > maxBytes) {
                throw new IllegalArgumentException(file + " is too large: it must be at most " + maxBytes + " bytes");
            }
            return bytes;
        } catch (IOException e) {
            throw new IllegalArgumentException(file + " cannot be read: " + e.getClass().getSimpleName(), e);
        }
    }
}
