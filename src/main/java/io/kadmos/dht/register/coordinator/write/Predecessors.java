package io.kadmos.dht.register.coordinator.write;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.message.BodyInclusion;
import io.kadmos.dht.record.ChangePoint;
import io.kadmos.dht.record.StoredRecord;
import io.kadmos.dht.record.TransactionKeys;
import io.kadmos.dht.register.coordinator.round.ReplicaValue;
import io.kadmos.dht.runtime.EventLoop;

/**
 * The locks and transaction records that this gateway has written last. Their next round needs no PREPARE if it takes
 * the ballot directly above, because no other round can lie between the two (protocol.md X13). Event loop only.
 */
public final class Predecessors {

    private static final int MAX_KEYS = 256;
    /** A successor has the timestamp of its predecessor, and replicas reject old timestamps (protocol.md R22). */
    private static final Duration MAX_AGE = ChangePoint.LATENESS.dividedBy(2);

    private final EventLoop loop;
    private final SequencedMap<Key, Entry> latest = new LinkedHashMap<>();

    private record Entry(ReplicaValue record, Duration since) {}

    public Predecessors(EventLoop loop) {
        this.loop = loop;
    }

    /** Notes that no other node knows a key yet, so that it has no record. */
    public void markUnused(Key key) {
        put(key, ReplicaValue.NOTHING);
    }

    /** Notes the record of a successful round of this gateway. */
    void chosen(Key key, StoredRecord record) {
        if (record.body().value().length() <= BodyInclusion.MEDIUM_BYTES
                && TransactionKeys.unfinished(key, record.header()).isPresent()) {
            put(key, new ReplicaValue(record.header(), record.body()));
        }
    }

    /** The record on which an operation may build without a PREPARE; null if there is none. */
    @Nullable ReplicaValue take(Key key, RegisterOperation next) {
        Entry entry = latest.isEmpty() ? null : latest.get(key);
        if (entry == null) {
            return null;
        }
        forget(key);
        boolean follows = entry.record().lock() != null
                ? next instanceof ReleaseTransactionLock
                : next instanceof Write;
        return follows && loop.uptime().minus(entry.since()).compareTo(MAX_AGE) < 0 ? entry.record() : null;
    }

    /** Forgets the record of a key. A ballot has one successor, which must carry only one record. */
    void forget(Key key) {
        latest.remove(key);
    }

    private void put(Key key, ReplicaValue record) {
        latest.putLast(key, new Entry(record, loop.uptime()));
        if (latest.size() > MAX_KEYS) {
            latest.pollFirstEntry();
        }
    }
}
