package io.kadmos.dht.storage;

import static io.kadmos.dht.storage.SampleRows.ballot;
import static io.kadmos.dht.storage.SampleRows.record;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.record.AppliedOp;
import io.kadmos.dht.record.OpId;
import io.kadmos.dht.record.Slot;
import io.kadmos.dht.record.StoredRecord;
import io.kadmos.dht.record.WriteHistory;
import io.kadmos.dht.runtime.InvariantError;

class RowTest {

    private static final Slot SLOT = new Slot(1);
    private static final Key KEY = Key.of("a key");

    @Test
    void aPromiseNeverFalls() {
        Row row = SampleRows.empty(SLOT, KEY);
        row.promise(ballot(2));
        assertThatThrownBy(() -> row.promise(ballot(1))).isInstanceOf(InvariantError.class);
        row.promiseAtLeast(ballot(1));
        assertThat(row.promised(1)).isEqualTo(ballot(2));
    }

    @Test
    void aRowTakesTheMoreMemoryTheMoreItHolds() {
        StoredRecord record = record(1, "value");
        AppliedOp write = new AppliedOp(new OpId(1, 2), record.header().version(), true);
        WriteHistory one = record.header().history().push(write);
        int bytes = footprintBytes(KEY, one, "value");
        assertThat(footprintBytes(Key.of("a longer key"), one, "value")).isGreaterThan(bytes);
        assertThat(footprintBytes(KEY, one.push(write), "value")).isGreaterThan(bytes);
        assertThat(footprintBytes(KEY, one, "a longer value")).isGreaterThan(bytes);
    }

    private static int footprintBytes(Key key, WriteHistory history, String value) {
        StoredRecord record = record(1, value);
        return SampleRows.holding(SLOT, key, new StoredRecord(record.header().with(history), record.body()))
                .footprintBytes();
    }
}
