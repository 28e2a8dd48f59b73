package io.kadmos.simulation;

import org.jspecify.annotations.Nullable;

/** A machine's write to a row: a record, a slot state, or null if the row is deleted. */
@SuppressWarnings("ArrayRecordComponent")
record RowWrite(int machine, RowName row, byte @Nullable [] before, byte @Nullable [] after) {}
