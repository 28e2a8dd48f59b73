package io.kadmos.cli.backup;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.InstantSource;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

import io.kadmos.cli.common.Failure;
import io.kadmos.client.internal.ClientFailure;
import io.kadmos.client.internal.Lease;
import io.kadmos.client.internal.Nodes;
import io.kadmos.client.internal.Request;
import io.kadmos.client.internal.Response;
import io.kadmos.format.Json;
import io.kadmos.problem.Problem;
import io.kadmos.service.backup.BackupFormat;
import io.kadmos.service.backup.BackupStructure;

/**
 * Finds what a node would reject in a backup, before any key is written. The
 * limits that depend on settings are tried on a node.
 */
final class RestoreCheck {

    private final BackupScan backup;
    private Json longestKey = new Json();
    private Json largestValue = new Json();
    private final SortedSet<String> missingKeys = new TreeSet<>();
    private long selectedKeys;
    private @Nullable String folder;

    RestoreCheck(BackupScan backup) {
        this.backup = backup;
    }

    /** Reads the whole backup, and checks the lines that a restore of this selection sends. */
    void read(Selection selection, Consumer<String> permanentLocks) throws IOException {
        missingKeys.addAll(selection.keys());
        boolean isSelected = false;
        long keys = 0;
        try {
            for (Json line = backup.next(); line != null; line = backup.next()) {
                isSelected = line.has("key") ? selection.includes(line.text("key")) : isSelected;
                selectedKeys += isSelected ? backup.keys() - keys : 0; // an aborted large value does not count
                keys = backup.keys();
                if (line.has("key") ? isSelected : line.has("aborted")) {
                    var _ = BackupScan.FORMAT.parse(line);
                    BackupFormat.checkExpiry(line.has("key") && line.has("expiresAt")
                            ? Instant.parse(line.text("expiresAt"))
                            : null, InstantSource.system());
                    missingKeys.remove(line.text("key"));
                    noteFolder(line);
                    noteLock(line, permanentLocks);
                    longestKey = keyBytes(line) > keyBytes(longestKey) ? line : longestKey;
                    largestValue = valueBytes(line) > valueBytes(largestValue) ? line : largestValue;
                }
            }
        } catch (Problem problem) {
            throw backup.invalid(problem);
        }
    }

    /** The number of selected keys. */
    long selectedKeys() {
        return selectedKeys;
    }

    /** The keys that the selection names, and that the backup lacks. */
    SortedSet<String> missingKeys() {
        return missingKeys;
    }

    /** The deepest folder that holds all selected keys. */
    String folder() {
        return folder == null ? "" : folder;
    }

    private void noteFolder(Json line) {
        if (line.has("key")) {
            folder = Selection.commonFolder(folder == null ? line.text("key") : folder, line.text("key"));
        }
    }

    private static void noteLock(Json line, Consumer<String> permanentLocks) {
        if (Lease.isLock(line.text("contentType")) && !line.has("expiresAt")) {
            permanentLocks.accept(line.text("key"));
        }
    }

    private static int keyBytes(Json line) {
        return line.text("key").getBytes(StandardCharsets.UTF_8).length;
    }

    private static long valueBytes(Json line) {
        return line.has("value") ? BackupStructure.decodedBytes(line.text("value")) : line.number("length");
    }

    /**
     * Imports the longest key and the largest value as expired or aborted, which a node checks and then skips. The
     * trial has the ID of the receiving cluster, because any other ID would raise the fencing tokens.
     */
    void tryLimits(Nodes nodes) {
        for (Json line : Stream.of(longestKey, largestValue).distinct().filter(each -> each.has("key")).toList()) {
            String own = nodes.send(new Request("GET", "/cluster"), response -> response.jsonWith("cluster"))
                    .object("cluster").text("id");
            if (own.isEmpty()) {
                throw new Failure("nothing was written, because the node has not joined a cluster yet");
            }
            String trial = new Json().putAll(backup.preamble().getFirst()).put("clusterId", own) + "\n"
                    + (line.has("value")
                            ? new Json().putAll(line).put("expiresAt", Instant.EPOCH) + "\n{\"keys\":1}\n"
                            : "{\"kadmos\":2}\n" + line + "\n{\"aborted\":\"trial\"}\n{\"keys\":0}\n");
            nodes.send(new Request("POST", "/cluster/import").parameter("existing", "keep").slow()
                    .header("Content-Type", "application/x-ndjson")
                    .body(Request.Body.of(trial.getBytes(StandardCharsets.UTF_8))),
                    response -> accepted(response, line.text("key")));
        }
    }

    private static Json accepted(Response response, String key) throws IOException {
        try {
            return response.jsonWith("imported");
        } catch (ClientFailure failure) {
            // Only the header has the same line number as in the file.
            throw new Failure(Failure.exitCode(failure), "nothing was written: " + failure.getMessage()
                    .replaceFirst("^line [23]", Matcher.quoteReplacement("key " + key)));
        }
    }
}
