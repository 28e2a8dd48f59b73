package io.kadmos.http.kv;

import jakarta.servlet.http.HttpServletRequest;
import java.util.Collections;
import java.util.List;
import java.util.regex.Pattern;

import io.kadmos.dht.record.Body;
import io.kadmos.http.problem.Problem;
import io.kadmos.http.problem.Problem.Kind;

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
     * The content encoding of a request's body, {@link Body#NOT_ENCODED} if there is none. Several headers are one
     * list.
     *
     * @throws Problem if it is malformed or too long
     */
    public static String of(HttpServletRequest request) {
        List<String> headers = Collections.list(request.getHeaders("Content-Encoding"));
        if (headers.isEmpty()) {
            return Body.NOT_ENCODED;
        }
        return checked(String.join(", ", headers.stream().map(String::strip).toList()));
    }

    /** Validates and returns an encoding. @throws Problem if it is malformed or too long */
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
