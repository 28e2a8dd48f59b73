package io.kadmos.http.common;

import jakarta.servlet.http.HttpServletRequest;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

import io.kadmos.dht.record.Body;
import io.kadmos.dht.register.Conditions;
import io.kadmos.problem.Problem;
import io.kadmos.problem.Problem.Kind;
import io.kadmos.service.api.WriteOptions;
import io.kadmos.service.value.ContentEncodings;
import io.kadmos.service.value.ContentTypes;
import io.kadmos.service.value.TimeToLive;

/** Reads the headers that describe a write and its body. Stateless. */
public final class RequestHeaders {

    /** Sardine, a WebDAV library, sends {@code Content-Type: ISO-8859-1} if its caller names no type. */
    private static final Pattern CHARACTER_SET = Pattern.compile("[\\w-]+");

    private RequestHeaders() {}

    /**
     * The options of a write.
     *
     * @throws Problem if a header or the TTL is malformed
     */
    public static WriteOptions writeOptions(HttpServletRequest request, Optional<String> ttl) {
        Duration timeToLive = ttl.map(TimeToLive::parse).orElse(null);
        return new WriteOptions(conditionsOfMutation(request), idempotencyKey(request), timeToLive);
    }

    /**
     * A condition that cannot be evaluated must not be ignored, as the write would be unconditional; unless there is an
     * If-Match, in whose favor RFC 9110 §13.1.4 ignores it.
     */
    public static Conditions conditionsOfMutation(HttpServletRequest request) {
        if (request.getHeader("Content-Range") != null) {
            throw new Problem(Kind.BAD_REQUEST, "Content-Range is not supported on " + request.getMethod());
        }
        Conditions conditions = EntityTags.conditions(request);
        if (conditions.ifMatch() == null && request.getHeader("If-Unmodified-Since") != null) {
            throw new Problem(Kind.BAD_REQUEST, "If-Unmodified-Since is not supported on writes because dates are too"
                    + " coarse; use If-Match");
        }
        return conditions;
    }

    /**
     * The Idempotency-Key of a request, if it has one.
     *
     * @throws Problem if it has several or a malformed one
     */
    public static Optional<String> idempotencyKey(HttpServletRequest request) {
        List<String> given = Collections.list(request.getHeaders("Idempotency-Key"));
        return given.isEmpty()
                ? Optional.empty()
                : Optional.of(WriteOptions.checked(given.size() > 1 ? "" : given.getFirst()));
    }

    /** Like {@link #idempotencyKey}, for the requests that have always accepted a malformed one, and ignore it. */
    public static Optional<String> wellFormedIdempotencyKey(HttpServletRequest request) {
        List<String> given = Collections.list(request.getHeaders("Idempotency-Key"));
        return given.size() == 1 ? Optional.of(given.getFirst()).filter(WriteOptions::isWellFormed) : Optional.empty();
    }

    /**
     * The content type of a request's body.
     *
     * @throws Problem if it is malformed or too long
     */
    public static String contentType(HttpServletRequest request) {
        List<String> headers = Collections.list(request.getHeaders("Content-Type"));
        if (headers.isEmpty()) {
            return ContentTypes.DEFAULT;
        }
        String type = headers.size() > 1 ? "" : headers.getFirst().strip();
        return KeyPath.isOfWebDav(request) && CHARACTER_SET.matcher(type).matches()
                ? ContentTypes.DEFAULT
                : ContentTypes.checked(type);
    }

    /** Whether the body of a request has a media type, whatever its parameters are. */
    public static boolean hasType(String mediaType, HttpServletRequest request) {
        return ContentTypes.essence(contentType(request)).equals(mediaType);
    }

    /**
     * The content encoding of a request's body, {@link Body#NOT_ENCODED} if there is none. Several headers are one
     * list.
     *
     * @throws Problem if it is malformed or too long
     */
    public static String contentEncoding(HttpServletRequest request) {
        List<String> headers = Collections.list(request.getHeaders("Content-Encoding"));
        if (headers.isEmpty()) {
            return Body.NOT_ENCODED;
        }
        return ContentEncodings.checked(String.join(", ", headers.stream().map(String::strip).toList()));
    }
}
