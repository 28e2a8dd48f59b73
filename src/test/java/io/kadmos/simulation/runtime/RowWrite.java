package io.kadmos.simulation.runtime;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

import io.kadmos.dht.runtime.Disk.Edit;

/** A write of a row, index entry or slot state on a disk, with the row's separate value. Null means absent. */
@SuppressWarnings("ArrayRecordComponent")
public record RowWrite(int machine, RowName row, byte @Nullable [] before, byte @Nullable [] after,
        byte @Nullable [] bodyBefore, byte @Nullable [] bodyAfter) {

    /** Describes one entry of a batch. A row precedes its value in the batch, so the disk still has the old value. */
    public static RowWrite of(int machine, Edit edit, List<Edit> batch, Map<RowName, byte[]> disk) {
        RowName row = new RowName(edit.key());
        if (!row.isRecord()) {
            return new RowWrite(machine, row, disk.get(row), edit.value(), null, null);
        }
        RowName body = row.body();
        byte[] bodyAfter = disk.get(body);
        for (Edit other : batch) {
            bodyAfter = body.equals(new RowName(other.key())) ? other.value() : bodyAfter;
        }
        return new RowWrite(machine, row, disk.get(row), edit.value(), disk.get(body), bodyAfter);
    }
}
