package io.kadmos.cli;

import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.UUID;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

import io.kadmos.format.KeyNames;

/** A request that can be sent to any node, any number of times. */
final class Request {

    /** Longer than a node waits before it responds with an error of its own, even during a transfer. */
    static final Duration TRANSFER_IDLE_LIMIT = Duration.ofSeconds(60);

    private static final Duration IDLE_LIMIT = Duration.ofSeconds(10);

    private final String method;
    private final StringBuilder target;
    private final Map<String, String> headers = new LinkedHashMap<>();
    private @Nullable Body body;
    private Duration idleLimit = IDLE_LIMIT;

    /**
     * A request body.
     *
     * @param length negative if it is unknown
     */
    record Body(Supplier<InputStream> open, long length) {

        static Body of(byte[] bytes) {
            return new Body(() -> new ByteArrayInputStream(bytes), bytes.length);
        }
    }

    Request(String method, String path) {
        this.method = method;
        this.target = new StringBuilder(path);
    }

    /** A request for one key. */
    static Request ofKey(String method, String key) {
        if (key.isEmpty()) {
            throw Failure.usage("the key must not be empty");
        }
        if (KeyNames.hasDotSegment(key)) {
            throw new Failure("a key must not contain a segment \".\" or \"..\"");
        }
        return new Request(method, "/kv/" + encode(key).replace("%2F", "/"));
    }

    private static String encode(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
    }

    /** Adds a query parameter, unless the value is null. An empty value adds only the name. */
    Request parameter(String name, @Nullable String value) {
        if (value != null) {
            target.append(target.indexOf("?") < 0 ? '?' : '&').append(name)
                    .append(value.isEmpty() ? "" : "=" + encode(value));
        }
        return this;
    }

    /** Adds the parameter {@code prefix}, unless it is empty. */
    Request prefix(String prefix) {
        return parameter("prefix", prefix.isEmpty() ? null : prefix);
    }

    /** Sets a header, unless the value is null. */
    Request header(String name, @Nullable String value) {
        if (value != null) {
            if (!value.matches("[ -~]*")) {
                throw Failure.usage(name + " must consist of visible ASCII characters, not \"" + value + "\"");
            }
            headers.put(name, value);
        }
        return this;
    }

    /** Makes the cluster apply this write once, however often it is sent. */
    Request idempotent() {
        return header("Idempotency-Key", UUID.randomUUID().toString());
    }

    Request body(Body content) {
        body = content;
        return this;
    }

    /** Allows for the pauses of a long transfer or operation. */
    Request slow() {
        idleLimit = TRANSFER_IDLE_LIMIT;
        return this;
    }

    String method() {
        return method;
    }

    String target() {
        return target.toString();
    }

    Map<String, String> headers() {
        return headers;
    }

    @Nullable Body body() {
        return body;
    }

    /** How long the node may neither accept nor send a byte. */
    Duration idleLimit() {
        return idleLimit;
    }
}
