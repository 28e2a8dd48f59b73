package io.kadmos.service.value;

import java.io.IOException;
import java.io.InputStream;
import java.io.PushbackInputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.regex.Pattern;
import tools.jackson.core.JacksonException;
import tools.jackson.core.TokenStreamLocation;

import io.kadmos.format.Text;
import io.kadmos.problem.Problem;
import io.kadmos.problem.Problem.Kind;

/** Decodes JSON request bodies and describes their syntax errors. Callable from any thread. */
public final class JsonInput {

    private static final byte[] BYTE_ORDER_MARK = "\uFEFF".getBytes(StandardCharsets.UTF_8);
    /** Jackson appends the names of its own settings to some messages, which a client cannot change. */
    private static final Pattern PARSER_DETAILS = Pattern.compile(
            "(?s)( \\(start marker| \\(for \\w+ starting| \\(not recognized|: enable `"
                    + "| \\(consider| \\(bound).*|, from `[^`]*`");

    private JsonInput() {}

    /**
     * The text of a body, without a byte order mark.
     *
     * @throws Problem if it is not text
     */
    public static String text(byte[] body) {
        return Text.of(body).orElseThrow(
                () -> new Problem(Kind.BAD_REQUEST, "the body " + Text.ENCODINGS + ", and not compressed with gzip"));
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

    /** The bytes of a UTF-8 stream after its byte order mark (RFC 8259 §8.1). Waits for the first bytes. */
    static InputStream withoutByteOrderMark(InputStream body) throws IOException {
        PushbackInputStream whole = new PushbackInputStream(body, BYTE_ORDER_MARK.length);
        byte[] first = body.readNBytes(BYTE_ORDER_MARK.length);
        if (!Arrays.equals(first, BYTE_ORDER_MARK)) {
            whole.unread(first);
        }
        return whole;
    }

    private static String cause(JacksonException error) {
        return PARSER_DETAILS.matcher(String.valueOf(error.getOriginalMessage())).replaceFirst("");
    }
}
