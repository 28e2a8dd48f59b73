package io.kadmos.dht.message;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

import io.kadmos.dht.message.Request.AcceptIf;
import io.kadmos.dht.message.Request.Prepare;
import io.kadmos.dht.message.Response.Promised;
import io.kadmos.dht.record.RecordCodec;

/**
 * The {@link OptionalFields} of a CASPaxos round. An instance collects those of one message.
 *
 * <pre>
 * tag 0x45: a promised key had no chosen record in the previous epoch: no bytes
 * tag 0x4d: a PREPARE requests a body of medium size: no bytes
 * tag 0x48: the promising member holds the required rows: no bytes
 * tag 0x81: a required row, in one mandatory field per row: key | ballot
 * </pre>
 */
final class RoundFields {

    static final int TAG_REQUIRED_ROW = 0x81;
    private static final int TAG_WAS_ABSENT = 0x45;
    private static final int TAG_MEDIUM_BODY = 0x4d;
    private static final int TAG_HOLDS_ROWS = 0x48;

    private final List<RowBallot> rows = new ArrayList<>(0);
    private boolean wasAbsent;
    private boolean wantsMediumBody;
    private boolean holdsRows;

    static void write(Prepare request, Writer out) {
        if (request.wantsMediumBody()) {
            out.u8(TAG_MEDIUM_BODY).u16(0);
        }
        write(request.requiredRows(), out);
    }

    static void write(Promised response, Writer out) {
        if (response.wasAbsent()) {
            out.u8(TAG_WAS_ABSENT).u16(0);
        }
        if (response.holdsRows()) {
            out.u8(TAG_HOLDS_ROWS).u16(0);
        }
    }

    static void write(List<RowBallot> required, Writer out) {
        for (RowBallot row : required) {
            out.u8(TAG_REQUIRED_ROW).u16(Short.BYTES + row.key().length() + RecordCodec.BALLOT_BYTES);
            out.key(row.key()).ballot(row.accepted());
        }
    }

    /** Reads a field, unless it is not one of a round. */
    void read(int tag, ByteBuffer field) {
        if (tag == TAG_REQUIRED_ROW) {
            Reader in = new Reader(field);
            rows.add(new RowBallot(in.key(), in.ballot()));
        } else if (!field.hasRemaining()) {
            wasAbsent |= tag == TAG_WAS_ABSENT;
            wantsMediumBody |= tag == TAG_MEDIUM_BODY;
            holdsRows |= tag == TAG_HOLDS_ROWS;
        }
    }

    Prepare complete(Prepare request) {
        return new Prepare(request.where(), request.key(), request.ballot(), request.bodies(), wantsMediumBody, rows);
    }

    AcceptIf complete(AcceptIf request) {
        return new AcceptIf(request.where(), request.key(), request.basis(), request.record(), rows);
    }

    Promised complete(Promised response) {
        return new Promised(response.header(), response.body(), response.full(), wasAbsent, holdsRows);
    }
}
