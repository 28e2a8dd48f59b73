package io.kadmos.dht.record;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * The bytes of a record and its parts, the same in a message and on a disk. The code that stores them adds a format
 * version. Numbers are big-endian. A writer needs {@code size} free bytes. A reader takes hostile bytes: it checks
 * every length before it allocates, and throws {@link IllegalArgumentException} or
 * {@link java.nio.BufferUnderflowException} for bytes that are not a value. Safe on any thread.
 *
 * <pre>
 * ballot   epoch u32, hlc u64, proposer u64
 * version  hlc u64, writer u64
 * lineage  chain count u64, created epoch u32, n u8 ≤ 8, n × (op u128, version, created u8)
 * outline  flags u8 (1 tombstone, 2 expires), accepted ballot, version, expiry u64 if flagged, lineage
 * body     n u8 ≤ 192, n characters of label, m u32 ≤ 1 MiB, m bytes
 * label    content type ≤ 127, and if the value has a content encoding: 0x1f, content encoding ≤ 64
 * record   outline, body unless it is a tombstone
 * summary  outline, and unless it is a tombstone: n u8 ≤ 127, n characters of content type, length of the value u32
 * </pre>
 *
 * The release before knows no content encoding. It takes the whole label, of up to 127 characters, for the content
 * type, so its replicas keep what they do not understand (protocol.md W5).
 */
public final class RecordCodec {

    /** Bytes of a ballot. */
    public static final int BALLOT_BYTES = 20;
    /** Bytes of a version. */
    public static final int VERSION_BYTES = 16;

    private static final int APPLIED_OP_BYTES = 16 + VERSION_BYTES + 1;
    private static final int LINEAGE_HEAD_BYTES = 8 + 4 + 1;
    private static final int TOMBSTONE = 1;
    private static final int EXPIRES = 2;
    private static final int MAX_LABEL = Body.MAX_CONTENT_TYPE + 1 + Body.MAX_CONTENT_ENCODING;

    private RecordCodec() {}

    /** The bytes that a record takes. */
    public static int size(StoredRecord stored) {
        return size(stored.header()) + (stored.header().tombstone() ? 0 : size(stored.body()));
    }

    /** Appends a record. */
    public static void write(StoredRecord stored, ByteBuffer out) {
        write(stored.header(), out);
        if (!stored.header().tombstone()) {
            write(stored.body(), out);
        }
    }

    /** Reads a record. */
    public static StoredRecord readRecord(ByteBuffer in) {
        RecordHeader header = readHeader(in);
        return new StoredRecord(header, header.tombstone() ? Body.NONE : readBody(in));
    }

    /** The bytes that an outline takes. */
    public static int size(RecordHeader header) {
        int expiryBytes = header.expiresAtMillis() == RecordHeader.NEVER ? 0 : Long.BYTES;
        return 1 + BALLOT_BYTES + VERSION_BYTES + expiryBytes + size(header.history());
    }

    /** Appends an outline. */
    public static void write(RecordHeader header, ByteBuffer out) {
        boolean expires = header.expiresAtMillis() != RecordHeader.NEVER;
        out.put((byte) ((header.tombstone() ? TOMBSTONE : 0) | (expires ? EXPIRES : 0)));
        write(header.accepted(), out);
        write(header.version(), out);
        if (expires) {
            out.putLong(header.expiresAtMillis());
        }
        write(header.history(), out);
    }

    /** Reads an outline. */
    public static RecordHeader readHeader(ByteBuffer in) {
        int flags = in.get();
        if ((flags & ~(TOMBSTONE | EXPIRES)) != 0) {
            throw new IllegalArgumentException("outline flags " + flags);
        }
        Ballot accepted = readBallot(in);
        Version version = readVersion(in);
        long expiresAtMillis = (flags & EXPIRES) == 0 ? RecordHeader.NEVER : in.getLong();
        return new RecordHeader(accepted, version, (flags & TOMBSTONE) != 0, expiresAtMillis, readHistory(in));
    }

    /** The bytes that a lineage takes. */
    public static int size(WriteHistory history) {
        return LINEAGE_HEAD_BYTES + history.newest().size() * APPLIED_OP_BYTES;
    }

    /**
     * Appends a lineage. The last byte of a write tells whether it created the value, and for how many writes it
     * stands; the release before reads only whether it is 0.
     */
    public static void write(WriteHistory history, ByteBuffer out) {
        List<AppliedOp> newest = history.newest();
        out.putLong(history.chainCount()).putInt(history.createdEpoch()).put((byte) newest.size());
        for (AppliedOp applied : newest) {
            out.putLong(applied.op().high()).putLong(applied.op().low());
            write(applied.version(), out);
            out.put((byte) ((applied.writes() - 1) << 1 | (applied.created() ? 1 : 0)));
        }
    }

    /** Reads a lineage. */
    public static WriteHistory readHistory(ByteBuffer in) {
        long chainCount = in.getLong();
        int createdEpoch = in.getInt();
        int count = Byte.toUnsignedInt(in.get());
        if (count > WriteHistory.REMEMBERED) {
            throw new IllegalArgumentException(count + " remembered writes");
        }
        List<AppliedOp> newest = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            OpId op = new OpId(in.getLong(), in.getLong());
            Version version = readVersion(in);
            int what = Byte.toUnsignedInt(in.get());
            newest.add(new AppliedOp(op, version, (what & 1) != 0, (what >> 1) + 1));
        }
        return new WriteHistory(chainCount, createdEpoch, newest);
    }

    /** The bytes that a body takes. */
    public static int size(Body body) {
        return 1 + label(body).length() + Integer.BYTES + body.value().length();
    }

    /** Appends a body. */
    public static void write(Body body, ByteBuffer out) {
        String label = label(body);
        out.put((byte) label.length()).put(label.getBytes(StandardCharsets.US_ASCII));
        out.putInt(body.value().length());
        body.value().writeTo(out);
    }

    /** Reads a body. */
    public static Body readBody(ByteBuffer in) {
        Bytes bytes = Bytes.read(in, checked(Byte.toUnsignedInt(in.get()), MAX_LABEL, in));
        int valueBytes = checked(in.getInt(), Body.MAX_VALUE_BYTES, in);
        // Latin-1 keeps a byte that is not US-ASCII, so that the body refuses it.
        String label = new String(bytes.array(), StandardCharsets.ISO_8859_1);
        int separator = label.indexOf(Body.SEPARATOR);
        if (separator < 0) {
            return new Body(label, Bytes.read(in, valueBytes));
        }
        String contentEncoding = label.substring(separator + 1);
        if (contentEncoding.isEmpty()) {
            throw new IllegalArgumentException("a label with an empty content encoding");
        }
        return new Body(label.substring(0, separator), contentEncoding, Bytes.read(in, valueBytes));
    }

    private static String label(Body body) {
        return body.contentEncoding().isEmpty()
                ? body.contentType()
                : body.contentType() + Body.SEPARATOR + body.contentEncoding();
    }

    /** The bytes that a summary takes. */
    public static int size(Summary summary) {
        return size(summary.header()) + (summary.hasValue() ? 1 + summary.contentType().length() + Integer.BYTES : 0);
    }

    /** Appends a summary. */
    public static void write(Summary summary, ByteBuffer out) {
        write(summary.header(), out);
        if (summary.hasValue()) {
            byte[] contentType = summary.contentType().getBytes(StandardCharsets.US_ASCII);
            out.put((byte) contentType.length).put(contentType).putInt(summary.bytes());
        }
    }

    /** Reads a summary. */
    public static Summary readSummary(ByteBuffer in) {
        RecordHeader header = readHeader(in);
        if (header.tombstone()) {
            return new Summary(header, Body.NONE.contentType(), 0);
        }
        Bytes contentType = Bytes.read(in, checked(Byte.toUnsignedInt(in.get()), Body.MAX_CONTENT_TYPE, in));
        return new Summary(header, new String(contentType.array(), StandardCharsets.ISO_8859_1), in.getInt());
    }

    /** Appends a ballot. */
    public static void write(Ballot ballot, ByteBuffer out) {
        out.putInt(ballot.epoch()).putLong(ballot.hlc()).putLong(ballot.proposer());
    }

    /** Reads a ballot. */
    public static Ballot readBallot(ByteBuffer in) {
        return new Ballot(in.getInt(), in.getLong(), in.getLong());
    }

    /** Appends a version. */
    public static void write(Version version, ByteBuffer out) {
        out.putLong(version.hlc()).putLong(version.writer());
    }

    /** Reads a version. */
    public static Version readVersion(ByteBuffer in) {
        return new Version(in.getLong(), in.getLong());
    }

    private static int checked(int length, int limit, ByteBuffer in) {
        if (length < 0 || length > limit || length > in.remaining()) {
            throw new IllegalArgumentException("length " + length + ", at most " + limit + ", left " + in.remaining());
        }
        return length;
    }
}
