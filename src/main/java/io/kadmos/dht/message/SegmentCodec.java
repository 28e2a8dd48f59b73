package io.kadmos.dht.message;

import java.util.BitSet;

import io.kadmos.dht.message.Request.CompareSegments;
import io.kadmos.dht.message.Request.ListSegments;
import io.kadmos.dht.message.Response.DifferingSegments;
import io.kadmos.dht.record.Bytes;
import io.kadmos.dht.record.Segments;

/**
 * Writes and reads the messages about segments. A set of segments is a u16 length and up to 512 bytes, in which the
 * lowest bit of the first byte stands for segment 0.
 */
final class SegmentCodec {

    private SegmentCodec() {}

    static void write(Request.SegmentRequest request, Writer out) {
        switch (request) {
            case CompareSegments(var transfer, var digests) -> out.slotTransition(transfer).list(digests, Writer::u64);
            case ListSegments(var transfer, var segments, var after) ->
                out.slotTransition(transfer).bytes(bytes(segments)).optional(after, Writer::key);
        }
    }

    static void write(DifferingSegments response, Writer out) {
        out.flag(response.active()).bytes(bytes(response.segments()));
    }

    static Request read(RequestType type, Reader in) {
        return type == RequestType.COMPARE_SEGMENTS
                ? new CompareSegments(in.slotTransition(), in.list(Segments.COUNT, Reader::u64))
                : new ListSegments(in.slotTransition(), segments(in), in.optional(Reader::key));
    }

    static DifferingSegments readDiffering(Reader in) {
        return new DifferingSegments(in.flag(), segments(in));
    }

    private static Bytes bytes(Segments segments) {
        return Bytes.wrap(segments.bits().toByteArray());
    }

    private static Segments segments(Reader in) {
        return new Segments(BitSet.valueOf(in.bytes(Segments.COUNT / Byte.SIZE).array()));
    }
}
