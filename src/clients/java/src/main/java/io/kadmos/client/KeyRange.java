package io.kadmos.client;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

import io.kadmos.client.internal.ClientFailure;
import io.kadmos.client.internal.Request;

/**
 * The keys with a prefix between two optional bounds, such as {@code KeyRange.prefix("log/").before("log/2026")}. A
 * bound is exclusive, includes the prefix, and need not be an existing key. Keys are compared by their UTF-8 bytes.
 * Immutable.
 */
public final class KeyRange {

    private final String prefix;
    private final @Nullable String after;
    private final @Nullable String before;

    private KeyRange(String prefix, @Nullable String after, @Nullable String before) {
        this.prefix = prefix;
        this.after = after;
        this.before = before;
    }

    /** All keys with a prefix, which may be empty. */
    public static KeyRange prefix(String prefix) {
        return new KeyRange(Objects.requireNonNull(prefix, "prefix"), null, null);
    }

    /** This range with another lower bound. */
    public KeyRange after(String key) {
        return new KeyRange(prefix, key.isEmpty() ? null : key, before);
    }

    /** This range with another upper bound, which must not be empty. */
    public KeyRange before(String key) {
        if (key.isEmpty()) {
            throw new KadmosException(ClientFailure.invalid("the bound \"before\" must not be empty"));
        }
        return new KeyRange(prefix, after, key);
    }

    /** The request for the first page, or for the page that follows a position. */
    Request page(@Nullable String position) {
        return new Request("GET", "/kv/").prefix(prefix).parameter("after", position == null ? after : position)
                .parameter("before", before);
    }
}
