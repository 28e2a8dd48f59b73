package io.kadmos.config.settings;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

import io.kadmos.format.Text;

/** Reads files that settings name. A failure is an {@link IllegalArgumentException} with the reason in one line. */
public final class SettingFiles {

    private SettingFiles() {}

    /** The text of a file, without a byte order mark. */
    public static String text(Path file, int maxBytes) {
        return Text.of(bytes(file, maxBytes)).orElseThrow(() -> notText(file));
    }

    /** The text of a file with every character that a key may depend on, a UTF-8 byte order mark included. */
    static String secret(Path file, int maxBytes) {
        byte[] bytes = bytes(file, maxBytes);
        String mark = new String(bytes, StandardCharsets.UTF_8).startsWith("\uFEFF") ? "\uFEFF" : "";
        return mark + Text.decode(bytes).orElseThrow(() -> notText(file));
    }

    private static IllegalArgumentException notText(Path file) {
        return new IllegalArgumentException(file + " " + Text.ENCODINGS);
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
