package io.kadmos.dht.storage;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import io.kadmos.dht.record.Slot;
import io.kadmos.dht.record.StoredRecord;
import io.kadmos.dht.runtime.Disk;

/**
 * The recounts of slots that are in progress, and the slots in which one has found fewer rows than were written. The
 * number of rows is stored with every row, so a disk that drops a row contradicts it (protocol.md R16).
 * Event loop only.
 */
public final class Recounts {

    private static final Logger LOG = LoggerFactory.getLogger(Recounts.class);

    private final Disk disk;
    private final SlotDigests digests;
    private final RowScans intactRows;
    private final Map<Slot, DigestRecount> running = new HashMap<>();
    /** The slots whose running recount has a stored number to compare with. Never iterated, like the next set. */
    private final Set<Slot> audited = new HashSet<>();
    private final Set<Slot> withLostRows = new HashSet<>();

    Recounts(Disk disk, Rows rows, SlotDigests digests) {
        this.disk = disk;
        this.digests = digests;
        // A row with a corrupt value still counts: the value may be readable again later.
        this.intactRows = new RowScans(disk, rows, _ -> false);
    }

    /** Begins to check whether the disk has lost rows of a slot, unless that is known or a recount is running. */
    public void audit(Slot slot) {
        if (!running.containsKey(slot) && !withLostRows.contains(slot)) {
            audited.add(slot);
            start(slot);
        }
    }

    /** Whether the disk has lost rows of a slot since this process started, or an audit may be about to show that. */
    public boolean isInDoubt(Slot slot) {
        DigestRecount recount = running.get(slot);
        return withLostRows.contains(slot) || (recount != null && audited.contains(slot) && !recount.isStalled());
    }

    /** Recomputes a slot's digest, because the contribution of a corrupt row that was replaced is unknown. */
    void afterCorruption(Slot slot) {
        audited.remove(slot);
        if (!running.containsKey(slot)) {
            start(slot);
        }
    }

    void changed(Row row, @Nullable StoredRecord record) {
        DigestRecount recount = running.get(row.slot());
        if (recount != null) {
            recount.changed(row.key(), RowEdits.header(record));
        }
    }

    /** Resumes a recount that a read error has stopped, because a page of its slot could be listed. */
    void listed(Slot slot) {
        Optional.ofNullable(running.get(slot)).ifPresent(DigestRecount::resume);
    }

    private void start(Slot slot) {
        DigestRecount recount = new DigestRecount(slot, intactRows, (digest, stored, tombstones) -> {
            boolean hasMetCorruption = Objects.requireNonNull(running.remove(slot)).hasMetCorruption();
            if (audited.remove(slot)) {
                if (hasMetCorruption || stored >= digests.rows(slot)) {
                    return;
                }
                reportLoss(slot, digests.rows(slot) - stored);
            }
            disk.write(List.of(digests.set(slot, digest, stored, tombstones)), () -> {});
        });
        running.put(slot, recount);
        recount.start();
    }

    private void reportLoss(Slot slot, int rows) {
        withLostRows.add(slot);
        LOG.error("this disk has lost rows that it had stored: slot={} rows={}; see \"Missing rows\" in recovery.md",
                slot.index(), rows);
    }
}
