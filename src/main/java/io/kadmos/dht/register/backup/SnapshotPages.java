package io.kadmos.dht.register.backup;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.message.Response;
import io.kadmos.dht.record.Ballot;
import io.kadmos.dht.record.SnapshotRow;
import io.kadmos.dht.record.StoredRecord;
import io.kadmos.dht.record.TrustedTime;
import io.kadmos.dht.register.KeyPage;
import io.kadmos.dht.register.Read;
import io.kadmos.dht.register.coordinator.round.ReplicaValue;

/** Merges the pages that a quorum of snapshots has listed for one slot (protocol.md K3). Pure. */
final class SnapshotPages {

    private SnapshotPages() {}

    /** The keys that may have a value, up to the first key after which some member has more rows. */
    static KeyPage merge(Collection<Response.SnapshotListed> pages, int epoch, TrustedTime time) {
        Key last = pages.stream().map(Response.SnapshotListed::last).filter(Objects::nonNull).min(Key.BY_ID)
                .orElse(null);
        NavigableMap<Key, List<SnapshotRow>> copies = new TreeMap<>(Key.BY_ID);
        pages.forEach(page -> page.rows()
                .forEach(row -> copies.computeIfAbsent(row.key(), _ -> new ArrayList<>(pages.size())).add(row)));
        List<Key> keys = new ArrayList<>();
        Set<Key> corrupt = new HashSet<>();
        Map<Key, Read.Value> values = new HashMap<>();
        (last == null ? copies : copies.headMap(last, true)).forEach((key, rows) -> {
            if (rows.stream().anyMatch(SnapshotRow::isCorrupt)) {
                keys.add(key);
                corrupt.add(key);
                return;
            }
            SnapshotRow newest = newest(rows);
            if (rows.size() < pages.size() && newest.accepted().isBelow(Ballot.absentIn(epoch))) {
                return; // protocol.md R6
            }
            StoredRecord record = newest.record();
            if (record == null || record.header().lock() != null) {
                keys.add(key);
            } else if (!record.header().tombstone() && !record.header().isExpiredAt(time)) {
                keys.add(key);
                values.put(key, new ReplicaValue(record.header(), record.body()).read().value().orElseThrow());
            }
        });
        return new KeyPage(keys, corrupt, false, last, values);
    }

    /** The copy with the highest ballot; among equal ones, one that has its record. */
    private static SnapshotRow newest(List<SnapshotRow> rows) {
        return Collections.max(rows,
                Comparator.comparing(SnapshotRow::accepted).thenComparing(row -> row.record() != null));
    }
}
