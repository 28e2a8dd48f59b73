package io.kadmos.format;

import java.util.regex.Pattern;

/** The path segments {@code .} and {@code ..}, whether raw, encoded or with parameters. */
public final class DotSegments {

    /** A dot may be encoded, a slash too; what follows a semicolon would be the segment's parameters. */
    private static final Pattern DOT_SEGMENT = Pattern
            .compile("(?i)(?:^|/|%2f|\\\\|%5c)(?:\\.|%2e){1,2}(?:$|/|%2f|\\\\|%5c|;|%3b)");

    private DotSegments() {}

    /** Whether a proxy or a web server might rewrite or drop a segment of a path. */
    public static boolean occurIn(String path) {
        boolean candidate = path.indexOf('.') >= 0 || path.indexOf('%') >= 0;
        return candidate && DOT_SEGMENT.matcher(path).find();
    }
}
