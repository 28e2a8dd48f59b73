package io.kadmos.cli.backup;

import java.io.IOException;
import java.io.InputStream;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

import io.kadmos.cli.common.Failure;
import io.kadmos.cli.common.Terminal;
import io.kadmos.client.internal.ClientFailure;
import io.kadmos.client.internal.Nodes;
import io.kadmos.client.internal.Request;
import io.kadmos.format.Json;

/**
 * Imports a verified backup as a series of {@link BackupPart}s. In a single request, the socket buffers would hold
 * minutes of work, during which the client could not tell a busy node from a dead one. A retry repeats only one part.
 */
final class Restore implements AutoCloseable {

    private final Source source;
    private final String prefix;
    private final boolean keepsExisting;
    private final String idempotencyKey = UUID.randomUUID().toString();
    private InputStream file = InputStream.nullInputStream();
    private @Nullable BackupScan scan;
    /** Whether no request has read from the scan since the last part was confirmed. */
    private boolean isScanAtNextPart;
    private long confirmedLines;
    private long imported;
    private long skipped;

    /** Opens the backup at its beginning. */
    @FunctionalInterface
    interface Source {

        InputStream open() throws IOException;
    }

    Restore(Source source, String prefix, boolean keepsExisting) {
        this.source = source;
        this.prefix = prefix;
        this.keepsExisting = keepsExisting;
    }

    /** Returns the response to the last part, with the counts of all parts. */
    Json run(Nodes nodes, Terminal terminal) {
        try {
            while (true) {
                Json result = nodes.resume(this::request, response -> response.jsonWith("imported"));
                imported += result.number("imported");
                skipped += result.number("skipped");
                if (scan == null || scan.hasEnded()) {
                    return result.put("imported", imported).put("skipped", skipped);
                }
                confirmedLines = scan.lines();
                isScanAtNextPart = true;
            }
        } catch (ClientFailure failure) {
            if (confirmedLines > 0) {
                terminal.report(
                        "The first " + confirmedLines + " lines are restored, with " + imported + " keys. Counts"
                                + " and line numbers in the error refer to the part after them.");
            }
            throw failure;
        }
    }

    private Request request() {
        BackupPart part = new BackupPart(scanAtNextPart(), prefix);
        return new Request("POST", "/cluster/import").parameter("existing", keepsExisting ? "keep" : null)
                .header("Idempotency-Key", idempotencyKey).slow().header("Content-Type", "application/x-ndjson")
                .body(new Request.Body(() -> part, -1));
    }

    /** After a failed attempt, the file is opened again, because that attempt may still be reading from it. */
    private BackupScan scanAtNextPart() {
        try {
            if (scan == null || !isScanAtNextPart) {
                file.close();
                file = source.open();
                scan = new BackupScan(file);
                scan.skipTo(confirmedLines);
            }
            isScanAtNextPart = false;
            return scan;
        } catch (IOException e) {
            throw Failure.cannot("read the backup again", e);
        }
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
