package io.kadmos.client.internal;

import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

import io.kadmos.format.DotSegments;

/** A request that can be sent to any node, any number of times. */
public final class Request {

    /** Longer than a node waits before it responds with an error of its own, even during a transfer. */
    static final Duration TRANSFER_IDLE_LIMIT = Duration.ofSeconds(60);

    private static final Duration IDLE_LIMIT = Duration.ofSeconds(10);
    private static final int UNQUEUED_BYTES = 16 << 10;

    private final String method;
    private final StringBuilder target;
    private final Map<String, String> headers = new LinkedHashMap<>();
    private @Nullable Body body;
    private Duration idleLimit = IDLE_LIMIT;
    private @Nullable Duration firstLimit;
    private Deadline deadline = Deadline.never();
    private @Nullable Deadline retriesUntil;
    private @Nullable Permits permits;
    private boolean isUrgent;
    private boolean isLingering;
    private boolean isIdempotent;
    private boolean isReadOnly;
    private boolean retriesProxyErrors;

    /**
     * A request body.
     *
     * @param length negative if it is unknown
     */
    public record Body(Supplier<InputStream> open, long length) {

        public static Body of(byte[] bytes) {
            return new Body(() -> new ByteArrayInputStream(bytes), bytes.length);
        }
    }

    public Request(String method, String path) {
        this.method = method;
        this.target = new StringBuilder(path);
    }

    /** A request for one key. */
    public static Request ofKey(String method, String key) {
        if (key.isEmpty()) {
            throw ClientFailure.invalid("the key must not be empty");
        }
        if (DotSegments.occurIn(key)) {
            throw new ClientFailure("a key must not contain a segment \".\" or \"..\"");
        }
        return new Request(method, "/kv/" + encodePath(key));
    }

    /** A leading or repeated slash stays encoded, because some proxies merge slashes, and so reach another key. */
    private static String encodePath(String key) {
        return encode(key).replaceAll("(?<!^|%2F)%2F", "/");
    }

    /** A duration as a parameter, in whole milliseconds. */
    public static String text(Duration duration) {
        return duration.toMillis() + "ms";
    }

    public static byte[] utf8(String text) {
        return requireUnicode(text).getBytes(StandardCharsets.UTF_8);
    }

    /**
     * Returns a text.
     *
     * @throws ClientFailure if half of a character would become a question mark in UTF-8
     */
    public static String requireUnicode(String text) {
        if (!StandardCharsets.UTF_8.newEncoder().canEncode(text)) {
            throw ClientFailure.invalid("keys and text values must be valid Unicode");
        }
        return text;
    }

    private static String encode(String text) {
        return URLEncoder.encode(requireUnicode(text), StandardCharsets.UTF_8).replace("+", "%20");
    }

    /** Adds a query parameter, unless the value is null. An empty value adds only the name. */
    public Request parameter(String name, @Nullable String value) {
        if (value != null) {
            target.append(target.indexOf("?") < 0 ? '?' : '&').append(name)
                    .append(value.isEmpty() ? "" : "=" + encode(value));
        }
        return this;
    }

    /** Adds the parameter {@code prefix}, unless it is empty. */
    public Request prefix(String prefix) {
        return parameter("prefix", prefix.isEmpty() ? null : prefix);
    }

    /** Sets a header, unless the value is null. */
    public Request header(String name, @Nullable String value) {
        if (value != null) {
            if (!value.matches("[ -~]*")) {
                throw ClientFailure.invalid(name + " must consist of visible ASCII characters, not \"" + value + "\"");
            }
            headers.put(name, value);
        }
        return this;
    }

    /** Makes the cluster apply this write once, however often it is sent. */
    public Request idempotent() {
        return header("Idempotency-Key", UUID.randomUUID().toString()).withIdempotencyKeys();
    }

    /** Declares that the request carries its own idempotency keys, which limits the time for its retries. */
    public Request withIdempotencyKeys() {
        isIdempotent = true;
        return this;
    }

    /** Declares that the request changes nothing, although its method is not GET. */
    Request readOnly() {
        isReadOnly = true;
        return this;
    }

    /** Sets the body. */
    public Request body(Body content) {
        body = content;
        return this;
    }

    /** Allows for the pauses of a long transfer or operation. */
    public Request slow() {
        idleLimit = TRANSFER_IDLE_LIMIT;
        return this;
    }

    /** Like {@link #slow}, if the body is so large that it may wait in a node's queues. */
    public Request slowIfLarge() {
        return isLarge() ? slow() : this;
    }

    private boolean isLarge() {
        return body != null && (body.length() < 0 || body.length() > UNQUEUED_BYTES);
    }

    /** Declares that a healthy node responds at once unless the body is large, and that a retry loses no result. */
    public Request quick() {
        return quick(method.equals("GET") ? FirstAttempts.READ : FirstAttempts.WRITE);
    }

    /** Like {@link #quick()}, with another limit for the first attempt, up to that of a write. */
    Request quick(Duration limit) {
        firstLimit = limit.compareTo(FirstAttempts.WRITE) < 0 ? limit : FirstAttempts.WRITE;
        return this;
    }

    Optional<Duration> firstLimit() {
        return isLarge() ? Optional.empty() : Optional.ofNullable(firstLimit);
    }

    /** Shortens the time after which a silent node counts as failed. */
    Request idleAtMost(Duration limit) {
        idleLimit = limit.compareTo(idleLimit) < 0 ? limit : idleLimit;
        return this;
    }

    /** Allows for the time that the node is asked to wait. */
    Request idleLongerBy(Duration wait) {
        idleLimit = idleLimit.plus(wait);
        return this;
    }

    /** Ends all attempts at a deadline. */
    public Request until(Deadline end) {
        deadline = end;
        return this;
    }

    /** Retries an outage until this time even if the retry time is over, and even if no node has been reached yet. */
    Request retryingUntil(Deadline end) {
        retriesUntil = end;
        return this;
    }

    /** Also retries a proxy's 404 and 5xx, if an earlier response of a node has shown that the URL is right. */
    public Request retryingProxyErrors(boolean hasReachedNode) {
        retriesProxyErrors = hasReachedNode;
        return this;
    }

    /** Declares that the request must not wait for code of the application. */
    Request urgent() {
        isUrgent = true;
        return this;
    }

    /** Lets a cancelled attempt wait briefly for its response, so that a request that undoes it arrives later. */
    Request lingering() {
        isLingering = true;
        return this;
    }

    /** Applies this limit instead of the one for ordinary calls. */
    Request limitedBy(Permits limit) {
        permits = limit;
        return this;
    }

    /** Exempts the request from all limits. A stream may last for any time, and may itself wait for another call. */
    public Request unlimited() {
        return limitedBy(new Permits());
    }

    Optional<Permits> permits() {
        return Optional.ofNullable(permits);
    }

    boolean outlastsRetryTime() {
        return retriesUntil != null && !retriesUntil.hasPassed();
    }

    boolean retriesProxyErrors() {
        return retriesProxyErrors;
    }

    boolean isUrgent() {
        return isUrgent;
    }

    boolean isLingering() {
        return isLingering;
    }

    Deadline deadline() {
        return deadline;
    }

    boolean isWrite() {
        return !method.equals("GET") && !method.equals("HEAD") && !isReadOnly;
    }

    boolean isIdempotent() {
        return isIdempotent;
    }

    /** Whether the request applies only to particular versions of its key. */
    boolean requiresVersion() {
        return namesVersion(headers.getOrDefault("If-Match", ""));
    }

    /** Whether the value of {@code If-Match} holds only for particular versions. */
    public static boolean namesVersion(String ifMatch) {
        return !ifMatch.isBlank() && !ifMatch.strip().equals("*");
    }

    String method() {
        return method;
    }

    public String target() {
        return target.toString();
    }

    Map<String, String> headers() {
        return headers;
    }

    @Nullable Body body() {
        return body;
    }

    /** How long the node may neither accept nor send a byte. */
    public Duration idleLimit() {
        return idleLimit;
    }
}
