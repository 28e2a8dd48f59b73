package io.kadmos.dht.message;

import java.nio.ByteBuffer;

import org.jspecify.annotations.Nullable;

import io.kadmos.dht.message.Request.ListKeys;
import io.kadmos.dht.record.Bytes;

/**
 * The {@link OptionalFields} of a range listing (protocol.md R21). An instance collects those of one message.
 *
 * <pre>
 * tag 0x46: the HLC timestamp since which a listing requests changes: u64
 * tag 0x75: the exclusive upper bound of the range: bytes
 * </pre>
 */
final class ListingFields {

    private static final int TAG_SINCE = 0x46;
    private static final int TAG_BEFORE = 0x75;

    private long since;
    private @Nullable Bytes before;

    static void write(ListKeys request, Writer out) {
        if (request.since() > 0) {
            out.u8(TAG_SINCE).u16(Long.BYTES).u64(request.since());
        }
        Bytes before = request.range().before();
        if (before != null) {
            out.u8(TAG_BEFORE).bytes(before);
        }
    }

    /** Reads a field, unless it is not one of a listing. */
    void read(int tag, ByteBuffer field) {
        if (tag == TAG_SINCE && field.remaining() == Long.BYTES) {
            since = field.getLong();
        } else if (tag == TAG_BEFORE) {
            before = Bytes.read(field, field.remaining());
        }
    }

    ListKeys complete(ListKeys request) {
        return new ListKeys(before == null ? request.range() : request.range().before(before), request.limit(),
                request.expectedDigest(), since);
    }
}
