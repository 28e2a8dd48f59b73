package io.kadmos.cli.migration;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;

import io.kadmos.cli.common.Terminal;
import io.kadmos.client.internal.Lease;

/** One pass of an import over its file, which either checks or writes the keys. It holds one batch in memory. */
final class ImportPass {

    private static final int BATCH_KEYS = 500;
    private static final int MAX_ATTEMPTS = 16;

    private final ImportRequests requests;
    private final Terminal terminal;
    private final Mode mode;
    private final boolean overwrites;
    private final @Nullable ImportForecast forecast;
    private final List<ImportEntry> batch = new ArrayList<>();
    private final Set<String> batchKeys = new HashSet<>();
    private long batchBytes;
    private long imported;
    private long unchanged;
    private long skipped;
    private long withOtherExpiry;

    enum Mode {
        CHECKING, IMPORTING
    }

    /** The numbers of keys. After a check, they are what an import would do. */
    record Totals(long imported, long unchanged, long skipped, long withOtherExpiry) {}

    ImportPass(ImportRequests requests, Terminal terminal, Mode mode, boolean overwrites,
            @Nullable ImportForecast forecast) {
        this.forecast = forecast;
        this.requests = requests;
        this.terminal = terminal;
        this.mode = mode;
        this.overwrites = overwrites;
    }

    /** Names each key that cannot be stored, and continues with the others. */
    Totals run(ImportFile file, ImportKeys keys) throws IOException {
        keys.read(file, this::add, share -> terminal.progress(share, mode.name().toLowerCase(Locale.ROOT)));
        flush();
        return new Totals(imported, unchanged, skipped, withOtherExpiry);
    }

    private void add(ImportEntry entry) {
        if (entry.refusal() != null) {
            skip(entry, entry.refusal());
            return;
        }
        if (batchKeys.contains(entry.key())) {
            flush(); // the second line of a key must be compared with the result of the first
        }
        batchKeys.add(entry.key());
        batch.add(entry);
        batchBytes += entry.value().length + entry.key().length();
        if (batch.size() == BATCH_KEYS || batchBytes >= ImportRequests.BATCH_BYTES) {
            flush();
        }
    }

    private void flush() {
        for (int attempt = 0; attempt < MAX_ATTEMPTS && !batch.isEmpty(); attempt++) {
            List<ImportEntry> entries = List.copyOf(batch);
            batch.clear();
            send(entries);
        }
        batch.forEach(entry -> skip(entry, "other clients keep changing it; stop them, and repeat the import"));
        batch.clear();
        batchKeys.clear();
        batchBytes = 0;
    }

    /** An entry returns to the batch if its key changes between the comparison and the write. */
    private void send(List<ImportEntry> entries) {
        var results = mode == Mode.CHECKING ? requests.probe(entries) : requests.create(entries);
        List<ImportEntry> existing = new ArrayList<>();
        for (int i = 0; i < entries.size(); i++) {
            ImportRequests.Result result = results.get(i);
            if (result.status() != 412) {
                count(entries.get(i), result);
            } else if (mode == Mode.CHECKING && !result.keyExists()) {
                countChecked(entries.get(i), false);
            } else {
                existing.add(entries.get(i));
            }
        }
        Iterator<ImportRequests.Stored> stored = requests.compare(existing).iterator();
        existing.forEach(entry -> resolve(entry, stored.next()));
    }

    private void resolve(ImportEntry entry, ImportRequests.Stored stored) {
        if (Lease.isLock(stored.contentType())) {
            skip(entry, "a client holds it as a lock");
        } else if (stored.isEqual()) {
            unchanged++;
            compareExpiry(entry, stored.expires());
        } else if (stored.version() == null) {
            skip(entry, "it has just been deleted, or the token may not read its existing value");
        } else if (!overwrites) {
            skip(entry, "it exists with a different value; --overwrite replaces that value");
        } else if (mode == Mode.CHECKING) {
            countChecked(entry, true);
        } else {
            count(entry, requests.replace(entry, stored.version()));
        }
    }

    private void countChecked(ImportEntry entry, boolean replaces) {
        imported++;
        if (forecast != null) {
            compareExpiry(entry, forecast.simulate(entry, replaces));
        }
    }

    private void count(ImportEntry entry, ImportRequests.Result result) {
        if (result.status() < 300) {
            imported++;
            compareExpiry(entry, result.expires());
        } else if (result.status() == 412) {
            batch.add(entry);
        } else {
            skip(entry, result.detail() + " (" + result.status() + ")");
        }
    }

    private void compareExpiry(ImportEntry entry, boolean expires) {
        withOtherExpiry += expires == entry.attributes().has("ttl") ? 0 : 1;
    }

    private void skip(ImportEntry entry, String reason) {
        skipped++;
        terminal.report("Cannot store \"" + entry.key() + "\": " + reason);
    }
}
