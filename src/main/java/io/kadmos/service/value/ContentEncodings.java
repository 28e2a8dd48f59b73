package io.kadmos.service.value;

import java.util.regex.Pattern;

import io.kadmos.dht.record.Body;
import io.kadmos.problem.Problem;
import io.kadmos.problem.Problem.Kind;

/**
 * Checks the content encoding of a value, which the cluster stores and returns unchanged. The gateway neither encodes
 * nor decodes a value, so any coding will do.
 */
public final class ContentEncodings {

    /** A list of tokens (RFC 9110 §8.4). Possessive, because backtracking would find nothing here. */
    private static final Pattern CODINGS = Pattern
            .compile(ContentTypes.TOKEN + "(?:[ \\t]*+,[ \\t]*+" + ContentTypes.TOKEN + ")*+");

    private ContentEncodings() {}

    /**
     * Validates and returns an encoding.
     *
     * @throws Problem if it is malformed or too long
     */
    public static String checked(String encoding) {
        if (!isValid(encoding)) {
            throw new Problem(Kind.BAD_REQUEST, "Content-Encoding must be a comma-separated list of codings, such as"
                    + " gzip, of at most " + Body.MAX_CONTENT_ENCODING + " bytes");
        }
        return encoding;
    }

    /** Whether a text is a content encoding that can be stored. */
    public static boolean isValid(String encoding) {
        return encoding.length() <= Body.MAX_CONTENT_ENCODING && CODINGS.matcher(encoding).matches();
    }
}
