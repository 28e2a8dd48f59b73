package io.kadmos.http.common;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.springframework.http.HttpRange;

import io.kadmos.dht.text.Counts;
import io.kadmos.problem.Problem;
import io.kadmos.problem.Problem.Kind;

/**
 * A byte range of a value (RFC 9110 §14).
 *
 * @param end exclusive
 */
public record ByteRange(int start, int end) {

    /**
     * Parses a Range header; empty if it is malformed or has several ranges, which RFC 9110 allows to ignore.
     *
     * @throws Problem if the range starts at or after the end of the value
     */
    static Optional<ByteRange> parse(String header, int length) {
        List<HttpRange> ranges;
        try {
            ranges = HttpRange.parseRanges(header.toLowerCase(Locale.ROOT));
        } catch (IllegalArgumentException _) {
            return Optional.empty();
        }
        if (ranges.size() != 1) {
            return Optional.empty();
        }
        long start = ranges.getFirst().getRangeStart(length);
        if (start >= length) {
            throw new Problem(Kind.RANGE_NOT_SATISFIABLE,
                    "the range must start within the value, which has " + Counts.of(length, "byte"))
                    .withHeader("Content-Range", "bytes */" + length);
        }
        return Optional.of(new ByteRange((int) start, (int) ranges.getFirst().getRangeEnd(length) + 1));
    }

    /** The value of a Content-Range header. */
    String contentRange(int length) {
        return "bytes " + start + "-" + (end - 1) + "/" + length;
    }
}
