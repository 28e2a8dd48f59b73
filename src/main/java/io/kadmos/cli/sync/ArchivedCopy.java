package io.kadmos.cli.sync;

import java.time.Instant;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import io.kadmos.format.Json;

/**
 * An earlier value in a history.
 *
 * @param folder the history's prefix for the copies of its key
 * @param entry the copy, as in a listing
 */
record ArchivedCopy(String folder, String version, Json entry) {

    private static final Pattern KEY = Pattern
            .compile("(?s)(.*/)\\d{8}T\\d{6}\\.\\d{3}Z-([0-9a-f]{32})");

    /** Empty if the key is not named like a copy. */
    static Optional<ArchivedCopy> of(Json entry) {
        Matcher key = KEY.matcher(entry.text("key"));
        return key.matches()
                ? Optional.of(new ArchivedCopy(key.group(1), key.group(2), entry))
                : Optional.empty();
    }

    static boolean isNamedLikeCopy(String key) {
        return KEY.matcher(key).matches();
    }

    /** When the copy itself was written, by a write that was about to replace the value, or by a restore. */
    Instant copiedAt() {
        return VersionTimes.of(entry.text("etag"));
    }
}
