package io.kadmos.config;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/** Reads files that settings name. A failure is an {@link IllegalArgumentException} with the reason in one line. */
final class SettingFiles {

    /** What a message about a wrong encoding requires. */
    static final String ENCODINGS = "it must be text in UTF-8, or in UTF-16 with a byte order mark";

    private SettingFiles() {}

    /** The text of a file in UTF-8. */
    static String text(Path file, int maxBytes) {
        try (InputStream in = Files.newInputStream(file)) {
            byte[] bytes = in.readNBytes(maxBytes + 1);
            if (bytes.length > maxBytes) {
                throw new IllegalArgumentException(file + " has more than " + maxBytes + " bytes");
            }
            return StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
        } catch (CharacterCodingException e) {
            throw new IllegalArgumentException(file + " is not UTF-8", e);
        } catch (IOException e) {
            throw new IllegalArgumentException(file + " cannot be read: " + e.getClass().getSimpleName(), e);
        }
    }
}
