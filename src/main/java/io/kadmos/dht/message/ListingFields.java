package io.kadmos.dht.message;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

import io.kadmos.dht.message.Request.ListKeys;
import io.kadmos.dht.message.Response.KeysListed;
import io.kadmos.dht.record.Body;
import io.kadmos.dht.record.Bytes;
import io.kadmos.dht.record.KeyEntry;
import io.kadmos.dht.record.RecordCodec;

/**
 * The {@link OptionalFields} of a range listing (protocol.md R21). An instance collects those of one message.
 *
 * <pre>
 * tag 0x46: the HLC timestamp since which a listing requests changes: u64
 * tag 0x75: the exclusive upper bound of the range: bytes
 * tag 0x76: a listing requests the bodies of small values: no bytes
 * tag 0x62: the body of a listed row, in one field per row: u16 index of the row | body
 * </pre>
 */
final class ListingFields {

    private static final int TAG_SINCE = 0x46;
    private static final int TAG_BEFORE = 0x75;
    private static final int TAG_WANTS_BODIES = 0x76;
    private static final int TAG_BODY = 0x62;

    /** The body fields, which are decoded only for a response that lists keys. */
    private final List<ByteBuffer> bodies = new ArrayList<>();
    private long since;
    private @Nullable Bytes before;
    private boolean wantsBodies;

    static void write(ListKeys request, Writer out) {
        if (request.since() > 0) {
            out.u8(TAG_SINCE).u16(Long.BYTES).u64(request.since());
        }
        Bytes before = request.range().before();
        if (before != null) {
            out.u8(TAG_BEFORE).bytes(before);
        }
        if (request.wantsBodies()) {
            out.u8(TAG_WANTS_BODIES).u16(0);
        }
    }

    static void write(KeysListed response, Writer out) {
        for (int i = 0; i < response.rows().size(); i++) {
            Body body = response.rows().get(i).body();
            if (body != null) {
                out.u8(TAG_BODY).u16(Short.BYTES + RecordCodec.size(body)).u16(i).body(body);
            }
        }
    }

    /** Reads a field, unless it is not one of a listing. */
    void read(int tag, ByteBuffer field) {
        if (tag == TAG_SINCE && field.remaining() == Long.BYTES) {
            since = field.getLong();
        } else if (tag == TAG_BEFORE) {
            before = Bytes.read(field, field.remaining());
        } else if (tag == TAG_WANTS_BODIES && !field.hasRemaining()) {
            wantsBodies = true;
        } else if (tag == TAG_BODY && bodies.size() < KeysListed.MAX_VALUES) {
            bodies.add(field);
        }
    }

    ListKeys complete(ListKeys request) {
        return new ListKeys(before == null ? request.range() : request.range().before(before), request.limit(),
                request.expectedDigest(), since, wantsBodies);
    }

    /** Adds the bodies to their rows. @throws IllegalArgumentException if one does not fit its row */
    KeysListed complete(KeysListed response) {
        if (bodies.isEmpty()) {
            return response;
        }
        List<KeyEntry> rows = new ArrayList<>(response.rows());
        for (ByteBuffer field : bodies) {
            Reader in = new Reader(field);
            int index = in.u16();
            if (index >= rows.size()) {
                throw new IllegalArgumentException("row index " + index + " must be less than " + rows.size());
            }
            rows.set(index, new KeyEntry(rows.get(index).key(), rows.get(index).summary(), in.body()));
        }
        return new KeysListed(response.served(), rows, response.until());
    }
}
