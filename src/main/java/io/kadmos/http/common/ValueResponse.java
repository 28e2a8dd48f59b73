package io.kadmos.http.common;

import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

import io.kadmos.dht.record.Version;
import io.kadmos.dht.register.Conditions;
import io.kadmos.dht.register.Conditions.Tags;
import io.kadmos.dht.register.Read.Value;
import io.kadmos.problem.Problem;
import io.kadmos.problem.Problem.Kind;

/** Writes the response to a GET or HEAD: evaluates preconditions in the order of RFC 9110 §13.2.2, then the range. */
public record ValueResponse(Value value, HttpServletRequest request, HttpServletResponse response, Instant now,
        boolean keepsEncoded) {

    /** A write gets its version when it starts, and is acknowledged within the request deadline: 2 s by default. */
    private static final Duration WRITE_TIME = Duration.ofSeconds(2);
    /** The forms of an HTTP date. Tomcat would guess another zone, or drop an offset, and so confirm a stale copy. */
    private static final Pattern IN_GMT = Pattern.compile("\\w+, [^,]+ GMT|[^,]+:\\d\\d \\d{4}");

    /** A response that has the value's content encoding in {@code Content-Encoding}. */
    public ValueResponse(Value value, HttpServletRequest request, HttpServletResponse response, Instant now) {
        this(value, request, response, now, false);
    }

    /**
     * Writes the status, the headers and the value.
     *
     * @throws Problem if a condition is false
     */
    public void write(Conditions conditions, ResponseBody.Downloads downloads) throws IOException {
        boolean modified = isModified(conditions);
        setDate("Date", now);
        response.setHeader("ETag", EntityTags.of(value.version()));
        response.setHeader("Kadmos-Version", value.version().text());
        response.setHeader("Cache-Control", "no-cache");
        lastModified(conditions, modified)
                .ifPresent(time -> setDate("Last-Modified", time));
        if (value.expiresAt() != null) {
            response.setHeader("Kadmos-Expires-At", value.expiresAt().toString());
        }
        if (modified) {
            writeBytes(downloads);
        } else {
            response.setStatus(HttpServletResponse.SC_NOT_MODIFIED);
        }
    }

    /**
     * Whether the client needs the bytes.
     *
     * @throws Problem if the request asks for another version only
     */
    private boolean isModified(Conditions conditions) {
        Optional<Version> version = Optional.of(value.version());
        Instant changed = changed();
        Tags ifMatch = conditions.ifMatch();
        boolean matches = ifMatch != null
                ? ifMatch.match(version)
                : date("If-Unmodified-Since").map(since -> !isAfter(changed, since)).orElse(true);
        if (!matches) {
            throw new Problem(Kind.PRECONDITION_FAILED,
                    "the current version does not satisfy If-Match or If-Unmodified-Since")
                    .withHeader("ETag", EntityTags.of(value.version()));
        }
        Tags ifNoneMatch = conditions.ifNoneMatch();
        return ifNoneMatch != null
                ? !ifNoneMatch.match(version)
                : date("If-Modified-Since").map(this::mayHaveChangedAfter).orElse(true);
    }

    /** A client that read the key in the second of a write, or while the write was under way, may have missed it. */
    private boolean mayHaveChangedAfter(Instant since) {
        return value.version().time().plus(WRITE_TIME).isAfter(since);
    }

    /**
     * The time of the write. A client that revalidates by date gets a later time, with which its next request can get
     * 304. It gets none if that time is not later than its own: wget and curl would discard the response.
     */
    private Optional<Instant> lastModified(Conditions conditions, boolean modified) {
        Optional<Instant> since = date("If-Modified-Since");
        if (since.isEmpty() || conditions.ifNoneMatch() != null) {
            return Optional.of(changed());
        }
        Instant settled = changed().plus(WRITE_TIME).plusSeconds(1);
        return Optional.of(settled.isAfter(now) ? now : settled)
                .filter(time -> !modified || isAfter(time, since.get()));
    }

    /** The time of the write, capped at the response time in case a clock was ahead (RFC 9110 §8.8.2.1). */
    private Instant changed() {
        Instant set = value.version().time();
        return set.isAfter(now) ? now : set;
    }

    private void writeBytes(ResponseBody.Downloads downloads) throws IOException {
        ResponseBody body = new ResponseBody(value.body(), request, response, keepsEncoded);
        Optional<ByteRange> range = range(body.length());
        response.setHeader("Accept-Ranges", "bytes");
        response.setHeader("X-Content-Type-Options", "nosniff");
        if (range.isPresent()) {
            body.send(HttpServletResponse.SC_PARTIAL_CONTENT, range.get(), downloads);
        } else {
            body.send(HttpServletResponse.SC_OK, downloads);
        }
    }

    /** RFC 9110 §14.2: a range applies to GET only, and only if If-Range is absent or names the current version. */
    private Optional<ByteRange> range(int length) {
        String header = request.getHeader("Range");
        if (header == null || !request.getMethod().equals("GET") || !isIfRangeTrue()) {
            return Optional.empty();
        }
        return ByteRange.parse(header, length);
    }

    /** Two versions of one second have the same date, so only the strong tag of the current version is true. */
    private boolean isIfRangeTrue() {
        String ifRange = request.getHeader("If-Range");
        return ifRange == null || ifRange.strip().equals(EntityTags.of(value.version()))
                || ifRange.strip().equals(value.version().text());
    }

    /** The date of a condition. Empty if the header is absent, malformed or repeated (RFC 9110 §13.1.3, §13.1.4). */
    private Optional<Instant> date(String header) {
        try {
            List<String> values = Collections.list(request.getHeaders(header));
            return values.size() == 1 && IN_GMT.matcher(values.getFirst()).matches()
                    ? Optional.of(Instant.ofEpochMilli(request.getDateHeader(header)))
                    : Optional.empty();
        } catch (IllegalArgumentException _) {
            return Optional.empty();
        }
    }

    /** Passes whole seconds, so that Tomcat finds the text in its cache. */
    private void setDate(String header, Instant time) {
        response.setDateHeader(header, time.truncatedTo(ChronoUnit.SECONDS).toEpochMilli());
    }

    /** Whether a change is later than the time of a header, which has whole seconds. */
    private static boolean isAfter(Instant changed, Instant header) {
        return changed.getEpochSecond() > header.getEpochSecond();
    }
}
