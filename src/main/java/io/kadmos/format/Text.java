package io.kadmos.format;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.Reader;
import java.util.Optional;
import org.yaml.snakeyaml.reader.UnicodeReader;

/** Decodes files and request bodies as editors and shells save them. Windows PowerShell writes UTF-16. */
public final class Text {

    /** The requirement in an error about a wrong encoding. */
    public static final String ENCODINGS = "must be UTF-8, or UTF-16 with a byte order mark";

    private Text() {}

    /** The text without a byte order mark; empty if the bytes are invalid or include the character U+0000. */
    public static Optional<String> of(byte[] bytes) {
        return decode(bytes).filter(text -> text.indexOf('\0') < 0);
    }

    /** Like {@link #of}, but allows every character. */
    public static Optional<String> decode(byte[] bytes) {
        try (Reader reader = new UnicodeReader(new ByteArrayInputStream(bytes))) {
            return Optional.of(reader.readAllAsString());
        } catch (IOException _) {
            return Optional.empty();
        }
    }
}
