package io.kadmos.http.watch;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.register.WatchHandle;
import io.kadmos.dht.register.WatchedKeys;

/**
 * The event ID of a stream with {@code initial}: "2-", the ID of its changes without their "1-", a hash of the watched
 * keys and, until the current keys have been sent, the last of them in Base64.
 *
 * @param changes the parsed ID of the changes
 * @param scope a hash of the watched keys, which differs when the client's permissions do
 * @param after the name after which the current keys continue, empty at their start; null if all have been sent
 */
record MirrorPosition(long changes, int scope, @Nullable String after) {

    private static final Pattern FORM = Pattern.compile("2-([0-9a-f]{16})-([0-9a-f]{8})(?:-([\\w-]*))?");

    /** The position before the first key. */
    static MirrorPosition start(WatchedKeys keys) {
        return new MirrorPosition(WatchHandle.NOW, scopeOf(keys), "");
    }

    /** A hash of the watched keys. */
    static int scopeOf(WatchedKeys keys) {
        CRC32C hash = new CRC32C();
        switch (keys) {
            case WatchedKeys.One(var key) -> hash.update(key.text().getBytes(StandardCharsets.UTF_8));
            case WatchedKeys.Many(var ranges) -> ranges.parts().forEach(part -> {
                hash.update(0);
                hash.update(part.prefix().array());
            });
        }
        return (int) hash.getValue();
    }

    /** The position of an event ID; empty if the ID has another form. */
    static Optional<MirrorPosition> parse(String text) {
        Matcher parts = FORM.matcher(text);
        if (!parts.matches()) {
            return Optional.empty();
        }
        try {
            String after = parts.group(3) == null
                    ? null
                    : new String(Base64.getUrlDecoder().decode(parts.group(3)), StandardCharsets.UTF_8);
            if (after != null && after.getBytes(StandardCharsets.UTF_8).length > Key.MAX_BYTES) {
                return Optional.empty();
            }
            return Optional.of(new MirrorPosition(ResumeToken.parse("1-" + parts.group(1)),
                    HexFormat.fromHexDigits(parts.group(2)), after));
        } catch (IllegalArgumentException _) { // not Base64, so the caller rejects the ID
            return Optional.empty();
        }
    }

    MirrorPosition after(@Nullable String name) {
        return new MirrorPosition(changes, scope, name);
    }

    /** Whether a later page of the current keys includes a key, if it exists then. */
    boolean willList(Key key) {
        return after != null && Arrays.compareUnsigned(key.utf8(), after.getBytes(StandardCharsets.UTF_8)) > 0;
    }

    /** The event ID of this position, given the ID that the changes have reached. */
    String id(String ofChanges) {
        return "2" + ofChanges.substring(1) + "-" + HexFormat.of().toHexDigits(scope) + (after == null
                ? ""
                : "-" + Base64.getUrlEncoder().withoutPadding().encodeToString(after.getBytes(StandardCharsets.UTF_8)));
    }
}
