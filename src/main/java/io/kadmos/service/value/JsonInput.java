package io.kadmos.service.value;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.PushbackInputStream;
import java.io.Reader;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.regex.Pattern;
import tools.jackson.core.JacksonException;
import tools.jackson.core.TokenStreamLocation;

import io.kadmos.problem.Problem;
import io.kadmos.problem.Problem.Kind;
import io.kadmos.service.limits.BulkInputStream;

/**
 * Decodes JSON request bodies and describes their syntax errors. A body is UTF-8, or UTF-16 as Windows PowerShell
 * writes it, with or without a byte order mark. Callable from any thread.
 */
public final class JsonInput {

    private static final String BYTE_ORDER_MARK = "\uFEFF";
    private static final int UTF_8_MARK_BYTES = 3;
    /** The characters with which a JSON object can start. */
    private static final String FIRST = "{ \t\r\n";
    /** Jackson appends the names of its own settings to some messages, which a client cannot change. */
    private static final Pattern PARSER_DETAILS = Pattern.compile(
            "(?s)( \\(start marker| \\(for \\w+ starting| \\(not recognized|: enable `"
                    + "| \\(consider| \\(bound).*|, from `[^`]*`");

    private JsonInput() {}

    /**
     * The text of a body, without a byte order mark.
     *
     * @throws Problem with the position of an invalid byte
     */
    public static String text(byte[] body) {
        Charset charset = charset(body);
        CharBuffer decoded = CharBuffer.allocate(body.length);
        boolean isInvalid = charset.newDecoder().decode(ByteBuffer.wrap(body), decoded, true).isError();
        String text = decoded.flip().toString();
        if (isInvalid) {
            throw new Problem(Kind.BAD_REQUEST, "invalid " + charset + " at line " + text.split("\n", -1).length
                    + ", column " + (text.length() - text.lastIndexOf('\n')) + "; the body must be UTF-8");
        }
        return text.startsWith(BYTE_ORDER_MARK) ? text.substring(1) : text;
    }

    /** The cause and position of a syntax error in a {@link #text}. */
    public static String describe(JacksonException error) {
        TokenStreamLocation at = error.getLocation();
        return "invalid JSON" + (at == null ? "" : " at line " + at.getLineNr() + ", column " + at.getColumnNr())
                + ": " + cause(error);
    }

    /** The cause and position of a syntax error in a line from a {@link LineReader}. Columns count bytes. */
    public static String describeInLine(JacksonException error) {
        TokenStreamLocation at = error.getLocation();
        return "invalid JSON" + (at == null ? "" : " at column " + (at.getByteOffset() + 1)) + ": " + cause(error);
    }

    /**
     * A body as UTF-8 without a byte order mark. Waits for the first bytes.
     *
     * @throws Problem if it is compressed
     */
    static InputStream utf8(InputStream body) throws IOException {
        byte[] first = body.readNBytes(UTF_8_MARK_BYTES);
        Charset charset = charset(first);
        PushbackInputStream whole = new PushbackInputStream(body, UTF_8_MARK_BYTES);
        if (!new String(first, StandardCharsets.UTF_8).equals(BYTE_ORDER_MARK)) {
            whole.unread(first);
        }
        return charset.equals(StandardCharsets.UTF_8)
                ? whole
                : new Transcoded(new InputStreamReader(whole, charset.newDecoder()));
    }

    private static String cause(JacksonException error) {
        return PARSER_DETAILS.matcher(String.valueOf(error.getOriginalMessage())).replaceFirst("");
    }

    private static Charset charset(byte[] start) {
        if (start.length < 2) {
            return StandardCharsets.UTF_8;
        }
        return switch (Short.toUnsignedInt(ByteBuffer.wrap(start).getShort())) {
            case 0x1f8b -> throw new Problem(Kind.BAD_REQUEST, "the body is compressed with gzip; decompress it, or,"
                    + " for an import, send \"Content-Encoding: gzip\"");
            case 0xfeff, 0xfffe -> StandardCharsets.UTF_16;
            default -> {
                if (start[0] == 0 && FIRST.indexOf(start[1]) >= 0) {
                    yield StandardCharsets.UTF_16BE;
                }
                yield start[1] == 0 && FIRST.indexOf(start[0]) >= 0
                        ? StandardCharsets.UTF_16LE
                        : StandardCharsets.UTF_8;
            }
        };
    }

    /** The UTF-8 bytes of a reader. A decoder never splits a surrogate pair between two reads of a whole buffer. */
    private static final class Transcoded extends BulkInputStream {

        private final Reader reader;
        private final char[] characters = new char[2048];
        private InputStream pending = InputStream.nullInputStream();

        Transcoded(Reader reader) {
            this.reader = reader;
        }

        @Override
        public int read(byte[] into, int offset, int length) throws IOException {
            return refilled().read(into, offset, length);
        }

        private InputStream refilled() throws IOException {
            if (pending.available() == 0) {
                int count = Math.max(0, reader.read(characters));
                pending = new ByteArrayInputStream(new String(characters, 0, count).getBytes(StandardCharsets.UTF_8));
            }
            return pending;
        }
    }
}
