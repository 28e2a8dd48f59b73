package io.kadmos.service.value;

import java.util.Locale;
import java.util.regex.Pattern;

import io.kadmos.dht.record.Body;
import io.kadmos.dht.record.Marks;
import io.kadmos.problem.Problem;
import io.kadmos.problem.Problem.Kind;

/** Checks the content type of a value, which the cluster stores and returns unchanged. */
public final class ContentTypes {

    public static final String DEFAULT = "application/octet-stream";

    /** RFC 9110 §5.6.2. */
    static final String TOKEN = "[!#$%&'*+.^_`|~0-9A-Za-z-]+";
    private static final String QUOTED = "\"(?:[\\t \\x21\\x23-\\x5b\\x5d-\\x7e]|\\\\[\\t \\x21-\\x7e])*\"";
    /** RFC 9110 §8.3.1. The quantifiers are possessive, because backtracking would find nothing here. */
    private static final Pattern MEDIA_TYPE = Pattern.compile(TOKEN + "/" + TOKEN
            + "(?:[ \\t]*+;[ \\t]*+(?:" + TOKEN + "=(?:" + TOKEN + "|" + QUOTED + "))?+)*+");

    private ContentTypes() {}

    /**
     * The media type that a client sent, without {@link Marks}.
     *
     * @throws Problem if it is malformed or too long
     */
    public static String checked(String type) {
        if (!isValid(type)) {
            throw new Problem(Kind.BAD_REQUEST, "Content-Type must be one media type of at most "
                    + Body.MAX_CONTENT_TYPE + " bytes");
        }
        return Marks.removeAll(type);
    }

    /** A media type without its parameters, in lower case. */
    public static String essence(String type) {
        return type.split(";", 2)[0].strip().toLowerCase(Locale.ROOT);
    }

    /** Whether what has this media type is a text for people to read, or JSON. */
    public static boolean isText(String type) {
        String essence = essence(type);
        return essence.startsWith("text/") || essence.equals("application/json") || essence.endsWith("+json");
    }

    /** Whether a text is one media type that can be stored. */
    public static boolean isValid(String type) {
        return type.length() <= Body.MAX_CONTENT_TYPE && MEDIA_TYPE.matcher(type).matches();
    }
}
