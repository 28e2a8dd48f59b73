package io.kadmos.dht.record;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Encodes a record and its parts, identically for messages and for the disk. The code that stores records adds a format
 * version. Numbers are big-endian. A writer needs {@code size} free bytes. A reader accepts untrusted input: it checks
 * every length before it allocates, and throws {@link IllegalArgumentException} or
 * {@link java.nio.BufferUnderflowException} for invalid bytes. Thread-safe.
 *
 * <pre>
 * ballot   epoch u32, hlc u64, proposer u64
 * version  hlc u64, writer u64
 * history  chain count u64, created epoch u32, n u8 ≤ 8, n × (op u128, version, created u8)
 * header   flags u8 (1 tombstone, 2 expires, 4 locked), accepted ballot, version, expiry u64 if flagged, history,
 *          lock if flagged
 * lock     transaction as a version, priority u64, was absent u8
 * body     n u8 ≤ 192, n characters of label, m u32 ≤ 1 MiB, m bytes
 * label    content type ≤ 127, and if the value has a content encoding: 0x1f, content encoding ≤ 64
 * record   header, body unless it is a tombstone
 * summary  header, and unless it is a tombstone: n u8 ≤ 127, n characters of content type, length of the value u32
 * </pre>
 *
 * A release without content encodings treats the whole label, up to 127 characters, as the content type, so its
 * replicas preserve an encoding that they do not understand (protocol.md W5).
 */
public final class RecordCodec {

    /** Bytes of a ballot. */
    public static final int BALLOT_BYTES = 20;
    /** Bytes of a version. */
    public static final int VERSION_BYTES = 16;

    private static final int APPLIED_OP_BYTES = 16 + VERSION_BYTES + 1;
    private static final int WRITE_HISTORY_HEAD_BYTES = 8 + 4 + 1;
    private static final int TOMBSTONE = 1;
    private static final int EXPIRES = 2;
    private static final int LOCKED = 4;
    private static final int LOCK_BYTES = VERSION_BYTES + Long.BYTES + 1;
    private static final int MAX_LABEL = Body.MAX_CONTENT_TYPE + 1 + Body.MAX_CONTENT_ENCODING;

    private RecordCodec() {}

    /** The encoded size of a record. */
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

    /** The encoded size of a record header. */
    public static int size(RecordHeader header) {
        int expiryBytes = header.expiresAtMillis() == RecordHeader.NEVER ? 0 : Long.BYTES;
        return 1 + BALLOT_BYTES + VERSION_BYTES + expiryBytes + size(header.history())
                + (header.lock() == null ? 0 : LOCK_BYTES);
    }

    /** Appends a record header. */
    public static void write(RecordHeader header, ByteBuffer out) {
        boolean expires = header.expiresAtMillis() != RecordHeader.NEVER;
        TransactionLock lock = header.lock();
        out.put((byte) ((header.tombstone() ? TOMBSTONE : 0) | (expires ? EXPIRES : 0) | (lock == null ? 0 : LOCKED)));
        write(header.accepted(), out);
        write(header.version(), out);
        if (expires) {
            out.putLong(header.expiresAtMillis());
        }
        write(header.history(), out);
        if (lock != null) {
            write(lock.transaction(), out);
            out.putLong(lock.priority()).put((byte) (lock.wasAbsent() ? 1 : 0));
        }
    }

    /** Reads a record header. */
    public static RecordHeader readHeader(ByteBuffer in) {
        int flags = in.get();
        if ((flags & ~(TOMBSTONE | EXPIRES | LOCKED)) != 0) {
            throw new IllegalArgumentException("unknown record header flags: " + flags);
        }
        Ballot accepted = readBallot(in);
        Version version = readVersion(in);
        long expiresAtMillis = (flags & EXPIRES) == 0 ? RecordHeader.NEVER : in.getLong();
        return new RecordHeader(accepted, version, (flags & TOMBSTONE) != 0, expiresAtMillis, readHistory(in),
                (flags & LOCKED) == 0 ? null : new TransactionLock(readVersion(in), in.getLong(), in.get() != 0));
    }

    /** The encoded size of a write history. */
    public static int size(WriteHistory history) {
        return WRITE_HISTORY_HEAD_BYTES + history.newest().size() * APPLIED_OP_BYTES;
    }

    /**
     * Appends a write history. The last byte of an entry encodes whether it created the value and how many writes it
     * combines. Older releases only check whether that byte is 0.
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

    /** Reads a write history. */
    public static WriteHistory readHistory(ByteBuffer in) {
        long chainCount = in.getLong();
        int createdEpoch = in.getInt();
        int count = Byte.toUnsignedInt(in.get());
        if (count > WriteHistory.REMEMBERED) {
            throw new IllegalArgumentException("write history has too many entries: " + count);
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

    /** The encoded size of a body. */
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
        // Latin-1 preserves non-ASCII bytes, so that Body rejects them.
        String label = new String(bytes.array(), StandardCharsets.ISO_8859_1);
        int separator = label.indexOf(Body.SEPARATOR);
        if (separator < 0) {
            return new Body(label, Bytes.read(in, valueBytes));
        }
        String contentEncoding = label.substring(separator + 1);
        if (contentEncoding.isEmpty()) {
            throw new IllegalArgumentException("content encoding after the separator must not be empty");
        }
        return new Body(label.substring(0, separator), contentEncoding, Bytes.read(in, valueBytes));
    }

    private static String label(Body body) {
        return body.contentEncoding().isEmpty()
                ? body.contentType()
                : body.contentType() + Body.SEPARATOR + body.contentEncoding();
    }

    /** The encoded size of a summary. */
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

    /** Reads only the ballot of a summary, and skips the rest. Null if the summary is not that of a tombstone. */
    public static @Nullable Ballot readTombstoneBallot(ByteBuffer in) {
        if (in.get() != TOMBSTONE) {
            return null;
        }
        Ballot accepted = readBallot(in);
        in.position(in.position() + VERSION_BYTES + WRITE_HISTORY_HEAD_BYTES);
        return accepted;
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
            throw new IllegalArgumentException(
                    "invalid length " + length + ": limit " + limit + ", remaining " + in.remaining());
        }
        return length;
    }
}
