package io.kadmos.model;

import java.util.List;
import java.util.regex.Pattern;

/**
 * The content type and content encoding of a value.
 *
 * @param encoding empty for none
 */
record Label(String type, String encoding) {

    static final Label TEXT = new Label("text/plain", "");
    static final Label FOLDER = new Label("httpd/unix-directory", "");
    /** The last two try to set a mark. */
    static final List<String> TYPES = List.of("text/plain", "application/json", "text/csv; charset=utf-8", "image/png",
            "text/html;kadmos-cache=1", "text/css;kadmos-lock=1");
    static final List<String> ENCODINGS = List.of("", "", "", "gzip", "deflate, br");

    /** The model does not trust the parser of the product. */
    private static final Pattern MARKS = Pattern.compile("((; )?;kadmos-(mtime|prev|cache|lease|lock)=\\w+)+$");

    Label withoutMarks() {
        return new Label(MARKS.matcher(type).replaceFirst(""), encoding);
    }

    @Override
    public String toString() {
        return encoding.isEmpty() ? type : type + " in " + encoding;
    }
}
