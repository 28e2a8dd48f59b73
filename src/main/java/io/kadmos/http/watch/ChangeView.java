package io.kadmos.http.watch;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.time.Instant;
import java.util.Base64;
import org.jspecify.annotations.Nullable;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.record.Body;
import io.kadmos.dht.record.Marks;
import io.kadmos.dht.register.RangePage.Found;
import io.kadmos.dht.register.Read;
import io.kadmos.service.value.Representation;

/**
 * The JSON of a change event: the key and, if it exists, its metadata.
 *
 * @param value in Base64, if the client requested values
 * @param valueOmitted true if the client requested values but must read this one itself; null otherwise
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
record ChangeView(String key, @Nullable String etag, @Nullable Integer bytes, @Nullable String contentType,
        @Nullable String contentEncoding, @Nullable String expiresAt, @Nullable String value,
        @Nullable Boolean valueOmitted) {

    /** A key without a value. */
    static ChangeView gone(Key key) {
        return new ChangeView(key.text(), null, null, null, null, null, null, null);
    }

    /** An event without the value, even if the client requested values. */
    static ChangeView of(Found found, boolean isWanted) {
        return new ChangeView(found.name(), found.version().text(), found.bytes(), Marks.visible(found.contentType()),
                null,
                text(found.expiresAt()), null, isWanted ? true : null);
    }

    /** An event with the value, unless it exceeds {@code maxBytes}. */
    static ChangeView of(Key key, Read.Value read, int maxBytes) {
        Body body = read.body();
        Representation content = Representation.of(body);
        int bytes = content.length();
        boolean isSent = bytes <= maxBytes;
        return new ChangeView(key.text(), read.version().text(), bytes, content.contentType(),
                content.contentEncoding().isEmpty() ? null : content.contentEncoding(), text(read.expiresAt()),
                isSent ? Base64.getEncoder().encodeToString(body.value().array()) : null, isSent ? null : true);
    }

    private static @Nullable String text(@Nullable Instant expiresAt) {
        return expiresAt == null ? null : expiresAt.toString();
    }
}
