package io.kadmos.dht.register.upkeep;

import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.message.Response;
import io.kadmos.dht.message.RowDigest;
import io.kadmos.dht.quorum.Parallel;
import io.kadmos.dht.record.BootstrapRecord;
import io.kadmos.dht.record.RecordHeader;
import io.kadmos.dht.record.Slot;
import io.kadmos.dht.record.SlotEpoch;
import io.kadmos.dht.runtime.EventLoop;
import io.kadmos.dht.slot.SlotTable;
import io.kadmos.dht.storage.RowPage;
import io.kadmos.dht.storage.Rows;

/**
 * Drops this replica's tombstones from epochs older than the one in which it is active (protocol.md G1, G2). Event loop
 * only.
 */
final class OldTombstones {

    /**
     * In a slot with more rows, each page waits for the one before, and then for a multiple of the time that it took.
     * All members drop at the same moment, and would otherwise keep clients from their disks for seconds.
     */
    private static final int MAX_UNPACED_ROWS = 4_096;
    private static final int CONCURRENT_LOADS = 32;
    private static final int PAUSE_PER_PAGE = 4;
    /** A busy node must still drop tombstones faster than one key's writes create them. */
    private static final Duration MAX_PAUSE = Duration.ofMillis(100);

    private final SlotTable table;
    private final Rows rows;
    private final EventLoop loop;
    private final SequencedMap<Slot, SlotEpoch> waiting = new LinkedHashMap<>();
    private @Nullable Slot collecting;

    OldTombstones(SlotTable table, Rows rows, EventLoop loop) {
        this.table = table;
        this.rows = rows;
        this.loop = loop;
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
        Duration began = loop.uptime();
        rows.list(where.slot(), after, Response.Rows.MAX_ROWS, found -> {
            RowPage listing = found.orElse(RowPage.NOTHING);
            List<Key> old = listing.items().stream().filter(item -> isForgettable(where, item.header()))
                    .filter(item -> isUpTo(item.key(), last) && isChosen.test(item.key()))
                    .map(RowPage.Item::key).toList();
            Runnable next = listing.more() && (last == null || Key.BY_ID.compare(listing.last(), last) < 0)
                    ? () -> forgetAfterKey(where, listing.last(), last, isChosen, ended)
                    : ended;
            if (rows.count(where.slot()) > MAX_UNPACED_ROWS) {
                Parallel.forEach(old, CONCURRENT_LOADS, (key, done) -> forget(where, key, done),
                        () -> loop.schedule(pauseAfterPage(began), next));
            } else {
                old.forEach(key -> forget(where, key, () -> {}));
                next.run();
            }
        });
    }

    private Duration pauseAfterPage(Duration began) {
        return Collections.min(List.of(loop.uptime().minus(began).multipliedBy(PAUSE_PER_PAGE), MAX_PAUSE));
    }

    private static boolean isUpTo(Key key, @Nullable Key last) {
        return last == null || Key.BY_ID.compare(key, last) <= 0;
    }

    private void forget(SlotEpoch where, Key key, Runnable done) {
        rows.load(where.slot(), key, row -> {
            boolean isStill = !row.isCorrupt()
                    && row.record().filter(record -> isForgettable(where, record.header())).isPresent();
            if (isStill) {
                rows.erase(row);
            }
            done.run();
        });
    }

    private boolean isForgettable(SlotEpoch where, RecordHeader header) {
        boolean isOfOlderEpoch = Integer.compareUnsigned(header.accepted().epoch(), where.epoch()) < 0;
        return header.tombstone() && isOfOlderEpoch
                && table.state(where.slot()).filter(state -> state.isActiveIn(where.epoch())).isPresent();
    }
}
