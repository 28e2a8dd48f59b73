package io.kadmos.cli.backup;

import java.io.IOException;
import java.io.InputStream;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

import io.kadmos.cli.common.Failure;
import io.kadmos.cli.common.Terminal;
import io.kadmos.client.internal.ClientFailure;
import io.kadmos.client.internal.Nodes;
import io.kadmos.client.internal.Request;
import io.kadmos.dht.text.Counts;
import io.kadmos.format.Json;

/**
 * Imports a verified backup as a series of {@link BackupPart}s. In a single request, the socket buffers would hold
 * minutes of work, during which the client could not tell a busy node from a dead one. A retry repeats only one part.
 */
final class Restore implements AutoCloseable {

    private final Source source;
    private final Selection selection;
    /** The parameter {@code existing}; null if no key is expected to exist. */
    private final @Nullable String existing;
    private final String idempotencyKey = UUID.randomUUID().toString();
    private InputStream file = InputStream.nullInputStream();
    private @Nullable BackupScan scan;
    /** Whether no request has read from the scan since the last part was confirmed. */
    private boolean isScanAtNextPart;
    private long confirmedLines;
    private final AtomicLong imported = new AtomicLong();
    private long skipped;

    /** Opens the backup at its beginning. */
    @FunctionalInterface
    interface Source {

        InputStream open() throws IOException;
    }

    Restore(Source source, Selection selection, @Nullable String existing) {
        this.source = source;
        this.selection = selection;
        this.existing = existing;
    }

    /**
     * Returns the response to the last part, with the counts of all parts. After a failure or a signal, it reports how
     * far it got.
     *
     * @param keys the number of selected keys
     */
    Json run(Nodes nodes, long keys, Terminal terminal) {
        Thread hook = new Thread(() -> terminal.report("Interrupted. " + progress(keys)));
        Runtime.getRuntime().addShutdownHook(hook);
        try {
            return sendParts(nodes);
        } catch (ClientFailure failure) {
            terminal.report(progress(keys) + (confirmedLines == 0
                    ? ""
                    : " Counts and line numbers in the error refer to the part after line " + confirmedLines + "."));
            throw failure;
        } finally {
            try {
                Runtime.getRuntime().removeShutdownHook(hook);
            } catch (IllegalStateException _) {
                // A signal has arrived, and the hook reports it.
            }
        }
    }

    private Json sendParts(Nodes nodes) {
        while (true) {
            Json result = nodes.resume(this::request, response -> response.jsonWith("imported"));
            imported.addAndGet(result.number("imported"));
            skipped += result.number("skipped");
            if (scan == null || scan.hasEnded()) {
                return result.put("imported", imported.get()).put("skipped", skipped);
            }
            confirmedLines = scan.lines();
            isScanAtNextPart = true;
        }
    }

    private String progress(long keys) {
        return "The restore is incomplete: " + imported + " of " + Counts.of(keys, "key is", "keys are")
                + " confirmed, and up to "
                + BackupPart.LINES + " more may be written. To continue, repeat the command with "
                + ("replace".equals(existing) ? "--yes." : "--keep-existing.");
    }

    private Request request() {
        BackupPart part = new BackupPart(scanAtNextPart(), selection);
        return new Request("POST", "/cluster/import").parameter("existing", existing)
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
