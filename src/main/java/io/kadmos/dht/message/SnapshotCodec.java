package io.kadmos.dht.message;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.record.SnapshotRow;

/** Writes and reads the fields of the messages about snapshots, in order. */
final class SnapshotCodec {

    private SnapshotCodec() {}

    static void write(Request.SnapshotRequest request, Writer out) {
        switch (request) {
            case Request.HoldWrites(var expectedDigest) -> out.u64(expectedDigest);
            case Request.KeepSnapshot(var snapshot) -> out.u64(snapshot);
            case Request.DropSnapshot(var snapshot) -> out.u64(snapshot);
            case Request.ListSnapshot(var snapshot, var slot, var after, var prefix, var withRecords) ->
                out.u64(snapshot).slot(slot).optional(after, Writer::key).text(prefix).flag(withRecords);
            case Request.QuerySnapshot(var snapshot, var key, var bodies) ->
                out.u64(snapshot).key(key).choice(Writer.BODIES, bodies);
        }
    }

    static Request read(RequestType type, Reader in) {
        return switch (type) {
            case HOLD_WRITES -> new Request.HoldWrites(in.u64());
            case KEEP_SNAPSHOT -> new Request.KeepSnapshot(in.u64());
            case DROP_SNAPSHOT -> new Request.DropSnapshot(in.u64());
            case LIST_SNAPSHOT -> new Request.ListSnapshot(in.u64(), in.slot(), in.optional(Reader::key),
                    in.text(Key.MAX_BYTES), in.flag());
            case QUERY_SNAPSHOT -> new Request.QuerySnapshot(in.u64(), in.key(), in.choice(Writer.BODIES));
            default -> throw new IllegalStateException(type + " is not about a snapshot");
        };
    }

    static void write(Response.SnapshotResponse response, Writer out) {
        switch (response) {
            case Response.WritesHeld(var snapshot, var served) ->
                out.u64(snapshot).optional(served, (writer, slots) -> writer.list(slots, Writer::where));
            case Response.SnapshotKept() -> {
                // It has no fields.
            }
            case Response.SnapshotListed(var rows, var last) ->
                out.list(rows, SnapshotCodec::writeRow).optional(last, Writer::key);
        }
    }

    static Response read(ResponseType type, Reader in) {
        return switch (type) {
            case WRITES_HELD -> new Response.WritesHeld(in.u64(),
                    in.optional(slots -> slots.list(Request.CompareSlots.MAX_SLOTS, Reader::where)));
            case SNAPSHOT_KEPT -> new Response.SnapshotKept();
            case SNAPSHOT_LISTED -> new Response.SnapshotListed(
                    in.list(Response.SnapshotListed.MAX_ROWS, SnapshotCodec::readRow), in.optional(Reader::key));
            default -> throw new IllegalStateException(type + " is not about a snapshot");
        };
    }

    private static void writeRow(Writer out, SnapshotRow row) {
        out.key(row.key()).ballot(row.accepted()).optional(row.record(), Writer::stored);
    }

    private static SnapshotRow readRow(Reader in) {
        return new SnapshotRow(in.key(), in.ballot(), in.optional(Reader::stored));
    }
}
