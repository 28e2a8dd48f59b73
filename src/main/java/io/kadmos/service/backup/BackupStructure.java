package io.kadmos.service.backup;

import org.jspecify.annotations.Nullable;

import io.kadmos.dht.text.Counts;
import io.kadmos.format.Json;
import io.kadmos.problem.Problem;

/**
 * Verifies the order of a backup's lines: the header, the length of every large value, and the number of keys in the
 * last line. The import and the command line share it, so they accept the same files. Not thread-safe.
 */
public final class BackupStructure {

    private boolean hasBegun;
    private boolean hasEnded;
    private long keys;
    /** The number of bytes that the current large value still lacks. */
    private long lacking;

    /**
     * Takes the next line, or null at the end of the file.
     *
     * @throws Problem if it is out of place
     */
    public void accept(@Nullable Json line) {
        if (!hasBegun) {
            require(line != null && BackupFormat.version(line) == 1, "a backup must begin with its header");
            hasBegun = true;
        } else if (hasEnded) {
            require(line == null, "nothing must follow the last line of a backup");
        } else if (line == null) {
            throw truncated();
        } else if (line.has("error") && !line.has("key")) {
            throw BackupFormat.bad("the export failed here: " + line.text("error"));
        } else if (lacking > 0 && line.has("aborted")) {
            lacking = 0;
            keys--;
        } else if (lacking > 0) {
            require(line.has("chunk"),
                    "a chunk must follow, because the previous value lacks " + Counts.of(lacking, "byte"));
            lacking -= decodedBytes(line.text("chunk"));
            require(lacking >= 0, "the chunks of a value must not exceed its \"length\"");
        } else if (line.has("key")) {
            lacking = line.has("value") ? 0 : line.number("length");
            keys++;
        } else if (line.has("kadmos")) {
            require(BackupFormat.version(line) == 2 && !line.names("cluster"), "a backup must have only one header");
        } else {
            require(line.has("keys"), "a line must be a key, a chunk after the key of a large value, or the last line");
            require(line.number("keys") == keys,
                    "the last line says that the backup has " + Counts.of(line.number("keys"), "key") + ", but it has "
                            + keys);
            hasEnded = true;
        }
    }

    /** The problem of a file that ends here. */
    public Problem truncated() {
        return BackupFormat.bad("the backup is truncated "
                + (lacking > 0 ? "inside a large value" : "after " + Counts.of(keys, "key")) + ", so it is incomplete");
    }

    public static long decodedBytes(String base64) {
        int padding = base64.indexOf('=', base64.length() - 2);
        return (padding < 0 ? base64.length() : padding) * 3L / 4;
    }

    public long keys() {
        return keys;
    }

    public boolean isInLargeValue() {
        return lacking > 0;
    }

    public boolean hasEnded() {
        return hasEnded;
    }

    private static void require(boolean holds, String requirement) {
        if (!holds) {
            throw BackupFormat.bad(requirement);
        }
    }
}
