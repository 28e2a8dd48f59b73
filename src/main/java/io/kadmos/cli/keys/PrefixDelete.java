package io.kadmos.cli.keys;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;

import io.kadmos.cli.common.Failure;
import io.kadmos.cli.common.Probes;
import io.kadmos.cli.common.Sizes;
import io.kadmos.cli.common.Terminal;
import io.kadmos.client.internal.BatchLines;
import io.kadmos.client.internal.ClientFailure;
import io.kadmos.client.internal.KeyListing;
import io.kadmos.client.internal.Nodes;
import io.kadmos.client.internal.Request;
import io.kadmos.dht.text.Counts;
import io.kadmos.format.Json;

/** Deletes all keys with a prefix in batches, after a preview and a confirmation. */
final class PrefixDelete {

    /** The default limit of a node. */
    private static final int BATCH_KEYS = 1_000;

    private final Nodes nodes;
    private final Terminal terminal;
    private final String prefix;
    private final KeyBounds bounds;
    private long keys;
    private long bytes;
    private long deleted;

    PrefixDelete(Nodes nodes, Terminal terminal, String prefix, KeyBounds bounds) {
        this.nodes = nodes;
        this.terminal = terminal;
        this.prefix = prefix;
        this.bounds = bounds;
    }

    Json run(boolean isConfirmed, boolean isDryRun) {
        if (!Probes.isReadable(nodes, prefix)) { // the other keys would remain without any error
            throw new Failure("nothing was deleted: the token must be allowed to read all keys that begin with "
                    + prefix);
        }
        var range = new KeyListing.Range(prefix, bounds.after, bounds.before, null, Long.MAX_VALUE, false);
        DeletePreview preview = new DeletePreview(prefix, terminal);
        KeyListing.forEach(nodes, range, entry -> {
            bytes += entry.number("bytes");
            keys++;
            preview.add(entry.text("key"));
        });
        preview.endFolder();
        terminal.report(Counts.of(keys, "key") + " with " + Sizes.format(bytes) + (keys == 1 ? " begins" : " begin")
                + " with " + prefix + (bounds.areSet() ? " within the bounds" : ""));
        if (keys > 0 && !isDryRun) {
            terminal.confirm("Delete them?", isConfirmed);
            try {
                deleteAll(range);
            } catch (ClientFailure failure) {
                throw new Failure(
                        "stopped after " + deleted + " of " + Counts.of(keys, "key") + ": " + failure.getMessage());
            }
        }
        return new Json().put("prefix", prefix).put("keys", keys).put("bytes", bytes).put("deleted", deleted);
    }

    /** Applies the upper bound itself, so that no proxy or node that drops the parameter can widen a deletion. */
    private void deleteAll(KeyListing.Range range) {
        List<String> batch = new ArrayList<>();
        KeyListing.forEach(nodes, range, entry -> {
            if (!isPastBound(entry.text("key"))) {
                batch.add(entry.text("key"));
            }
            if (batch.size() >= BATCH_KEYS) {
                delete(batch);
                batch.clear();
                terminal.progress(Math.min(1, (double) deleted / keys), Counts.of(deleted, "key") + " deleted");
            }
        });
        delete(batch);
    }

    /** Keys are ordered by their UTF-8 bytes, unlike Java's strings. */
    private boolean isPastBound(String key) {
        String before = bounds.before;
        return before != null && Arrays.compareUnsigned(Request.utf8(key), Request.utf8(before)) >= 0;
    }

    /** All deletes of a key have the same idempotency key, so that a delayed copy cannot delete a later value. */
    private void delete(List<String> batch) {
        String idempotencyKey = UUID.randomUUID().toString();
        Set<String> remaining = new LinkedHashSet<>(batch);
        BatchLines.send(nodes, batch, key -> new Json().put("delete", key).put("idempotencyKey", idempotencyKey),
                (key, result) -> {
                    if (result.number("status") == 204 && remaining.remove(key)) {
                        deleted++;
                    }
                });
        for (String key : remaining) {
            nodes.send(Request.ofKey("DELETE", key).header("Idempotency-Key", idempotencyKey).withIdempotencyKeys(),
                    response -> response.confirmedBy("Kadmos-Replicas").status());
            deleted++;
        }
    }
}
