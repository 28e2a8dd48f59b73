package io.kadmos.dht.register.upkeep;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SequencedMap;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.message.Response;
import io.kadmos.dht.message.RowDigest;
import io.kadmos.dht.record.BootstrapRecord;
import io.kadmos.dht.record.RecordHeader;
import io.kadmos.dht.record.Slot;
import io.kadmos.dht.record.SlotEpoch;
import io.kadmos.dht.slot.SlotTable;
import io.kadmos.dht.storage.Listing;
import io.kadmos.dht.storage.Rows;

/**
 * Drops this replica's tombstones from epochs older than the one in which it is active (protocol.md G1, G2). Event loop
 * only.
 */
final class OldTombstones {

    private final SlotTable table;
    private final Rows rows;
    private final SequencedMap<Slot, SlotEpoch> waiting = new LinkedHashMap<>();
    private @Nullable Slot collecting;

    OldTombstones(SlotTable table, Rows rows) {
        this.table = table;
        this.rows = rows;
    }

    /**
     * Drops all old tombstones of a slot, page by page, while the replica is active in this epoch. Slots are processed
     * one at a time, because thousands become due at once and clients need the disk too.
     */
    void forgetAll(SlotEpoch where) {
        if (where.epoch() != BootstrapRecord.EPOCH && rows.tombstones(where.slot()) > 0) {
            waiting.put(where.slot(), where);
            if (collecting == null) {
                collectNext();
            }
        }
    }

    /** Whether the old tombstones of a slot are about to be dropped. */
    boolean isPending(Slot slot) {
        return slot.equals(collecting) || waiting.containsKey(slot);
    }

    private void collectNext() {
        Map.Entry<Slot, SlotEpoch> next = waiting.pollFirstEntry();
        collecting = next == null ? null : next.getKey();
        if (next != null) {
            forgetAfterKey(next.getValue(), null, null, key -> true, this::collectNext);
        }
    }

    /**
     * Drops the tombstones that another active member has already dropped, within the range of one page of its rows.
     * The first member that is due thus decides for all, and the members do not differ for long.
     *
     * @param where the epoch for which the member responded; in a later epoch, a row that it lacked may have been
     *     written since
     */
    void forgetLike(SlotEpoch where, @Nullable Key after, Response.Rows theirs) {
        boolean isPage = !theirs.more() || !theirs.rows().isEmpty();
        if (isPage && rows.tombstones(where.slot()) > 0) {
            Set<Key> kept = theirs.rows().stream().map(RowDigest::key).collect(Collectors.toSet());
            forgetAfterKey(where, after, theirs.more() ? theirs.rows().getLast().key() : null,
                    key -> !kept.contains(key), () -> {});
        }
    }

    private void forgetAfterKey(SlotEpoch where, @Nullable Key after, @Nullable Key last, Predicate<Key> isChosen,
            Runnable ended) {
        rows.list(where.slot(), after, Response.Rows.MAX_ROWS, found -> {
            Listing listing = found.orElse(Listing.NOTHING);
            listing.items().stream().filter(item -> isForgettable(where, item.header()))
                    .filter(item -> isUpTo(item.key(), last) && isChosen.test(item.key()))
                    .forEach(item -> forget(where, item.key()));
            if (listing.more() && (last == null || Key.BY_ID.compare(listing.last(), last) < 0)) {
                forgetAfterKey(where, listing.last(), last, isChosen, ended);
            } else {
                ended.run();
            }
        });
    }

    private static boolean isUpTo(Key key, @Nullable Key last) {
        return last == null || Key.BY_ID.compare(key, last) <= 0;
    }

    private void forget(SlotEpoch where, Key key) {
        rows.load(where.slot(), key, row -> {
            boolean isStill = !row.isCorrupt()
                    && row.record().filter(record -> isForgettable(where, record.header())).isPresent();
            if (isStill) {
                rows.erase(row);
            }
        });
    }

    private boolean isForgettable(SlotEpoch where, RecordHeader header) {
        boolean isOfOlderEpoch = Integer.compareUnsigned(header.accepted().epoch(), where.epoch()) < 0;
        return header.tombstone() && isOfOlderEpoch
                && table.state(where.slot()).filter(state -> state.isActiveIn(where.epoch())).isPresent();
    }
}
