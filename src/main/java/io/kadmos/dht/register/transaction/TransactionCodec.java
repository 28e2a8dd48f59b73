package io.kadmos.dht.register.transaction;

import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SequencedMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.record.Body;
import io.kadmos.dht.record.Bytes;
import io.kadmos.dht.record.RecordCodec;
import io.kadmos.dht.record.RecordHeader;
import io.kadmos.dht.record.Version;
import io.kadmos.dht.register.Applied;
import io.kadmos.dht.register.CommittedWrite;
import io.kadmos.dht.register.Read;
import io.kadmos.dht.register.transaction.TransactionOutcome.Committed;
import io.kadmos.dht.register.transaction.TransactionOutcome.FailedComparison;
import io.kadmos.dht.register.transaction.TransactionOutcome.Result;

/**
 * Encodes the two kinds of value that transactions store. Their parts are those of {@link RecordCodec}. Stateless.
 *
 * <pre>
 * key      n u16, n bytes
 * record   0x00 while it is open, or 0x02 if it has a guard; then
 *          0x01, n u16, n × (key, kind u8: 0 unchanged, 1 delete, 2 put,
 *          version unless unchanged, and for a put: expiry u64, body)
 * result   0x01, n u16, n × (index u16, key, 0x00 | 0x01 version), m u16, m × (key, kind u8, rest),
 *          fingerprint u64, which 0.13.0 neither writes nor reads
 * rest     kind 0, an absent key: nothing; 1, a value: version, expiry u64, body;
 *          2, a put, and 3, a delete: version, expiry u64, created u8, fencing token u64 or 0
 * </pre>
 */
public final class TransactionCodec {

    private static final Body OPEN = body(ByteBuffer.allocate(1).put((byte) 0));
    /** Readers must not pass the locks of such an attempt (protocol.md X11). */
    private static final Body OPEN_WITH_GUARD = body(ByteBuffer.allocate(1).put((byte) 2));
    private static final byte FORMAT = 1;
    /** More than any entry takes beside its key and its value. */
    private static final int ENTRY_BYTES = 256;

    private TransactionCodec() {}

    /** The record of an undecided transaction. */
    static Body ofOpen(boolean isGuarded) {
        return isGuarded ? OPEN_WITH_GUARD : OPEN;
    }

    /** Whether a record is that of an undecided transaction. */
    public static boolean isOpen(Body record) {
        return record.equals(OPEN) || isGuarded(record);
    }

    static boolean isGuarded(Body record) {
        return record.equals(OPEN_WITH_GUARD);
    }

    /** The record of a committed transaction: all its keys, each with its write or without one. */
    static Body ofRecord(SequencedMap<Key, Optional<CommittedWrite>> keys) {
        ByteBuffer out = allocate(keys.entrySet().stream()
                .mapToInt(each -> size(each.getKey(), each.getValue().map(CommittedWrite::body).orElse(null))));
        out.putShort((short) keys.size());
        keys.forEach((key, change) -> {
            write(key, out).put((byte) change.map(write -> write.body() == null ? 1 : 2).orElse(0).intValue());
            change.ifPresent(write -> {
                RecordCodec.write(write.version(), out);
                if (write.body() != null) {
                    RecordCodec.write(write.body(), out.putLong(write.expiresAtMillis()));
                }
            });
        });
        return body(out);
    }

    /** Reads the record of a committed transaction. */
    public static SequencedMap<Key, Optional<CommittedWrite>> readRecord(Body record) {
        ByteBuffer in = open(record);
        SequencedMap<Key, Optional<CommittedWrite>> keys = new LinkedHashMap<>();
        for (int left = in.getShort(); left > 0; left--) {
            Key key = readKey(in);
            int kind = in.get();
            keys.put(key, kind == 0 ? Optional.empty() : Optional.of(readWrite(kind == 2, in)));
        }
        return keys;
    }

    private static CommittedWrite readWrite(boolean isPut, ByteBuffer in) {
        Version version = RecordCodec.readVersion(in);
        long expiresAtMillis = isPut ? in.getLong() : RecordHeader.NEVER;
        return new CommittedWrite(version, isPut ? RecordCodec.readBody(in) : null, expiresAtMillis);
    }

    /** The value from which a retry gets the result of a transaction. */
    static Body ofResult(Transaction request, Committed outcome) {
        ByteBuffer out = allocate(IntStream.concat(outcome.failed().stream().mapToInt(each -> size(each.key(), null)),
                outcome.results().stream().mapToInt(each -> size(each.key(),
                        each instanceof Result.Got got ? got.value().map(Read.Value::body).orElse(null) : null))));
        out.putShort((short) outcome.failed().size());
        for (FailedComparison failed : outcome.failed()) {
            write(failed.key(), out.putShort((short) failed.index())).put((byte) (failed.current().isEmpty() ? 0 : 1));
            failed.current().ifPresent(version -> RecordCodec.write(version, out));
        }
        out.putShort((short) outcome.results().size());
        outcome.results().forEach(result -> write(result, write(result.key(), out)));
        return body(out.putLong(Fingerprint.of(request)));
    }

    private static void write(Result result, ByteBuffer out) {
        switch (result) {
            case Result.Got(_, var value) -> {
                out.put((byte) (value.isEmpty() ? 0 : 1));
                value.ifPresent(
                        found -> RecordCodec.write(found.body(), write(found.version(), found.expiresAt(), out)));
            }
            case Result.Stored(_, var applied) -> write(applied, out.put((byte) 2));
            case Result.Deleted(_, var applied) -> write(applied, out.put((byte) 3));
        }
    }

    private static void write(Applied applied, ByteBuffer out) {
        write(applied.version(), applied.expiresAt(), out).put((byte) (applied.created() ? 1 : 0))
                .putLong(applied.fence().orElse(0));
    }

    private static ByteBuffer write(Version version, @Nullable Instant expiresAt, ByteBuffer out) {
        RecordCodec.write(version, out);
        return out.putLong(expiresAt == null ? RecordHeader.NEVER : expiresAt.toEpochMilli());
    }

    /** Reads a stored result, as the outcome of a later request with the same retry ID. */
    static TransactionOutcome readResult(Transaction request, Body stored) {
        ByteBuffer in = open(stored);
        List<FailedComparison> failed = new ArrayList<>();
        for (int left = in.getShort(); left > 0; left--) {
            failed.add(new FailedComparison(in.getShort(), readKey(in),
                    in.get() == 0 ? Optional.empty() : Optional.of(RecordCodec.readVersion(in))));
        }
        List<Result> results = new ArrayList<>();
        for (int left = in.getShort(); left > 0; left--) {
            results.add(readResult(readKey(in), in.get(), in));
        }
        return in.hasRemaining() && in.getLong() != Fingerprint.of(request)
                ? new TransactionOutcome.RetryIdReused()
                : new Committed(failed, results, true);
    }

    private static Result readResult(Key key, int kind, ByteBuffer in) {
        if (kind == 0) {
            return new Result.Got(key, Optional.empty());
        }
        Version version = RecordCodec.readVersion(in);
        long millis = in.getLong();
        Instant expiresAt = millis == RecordHeader.NEVER ? null : Instant.ofEpochMilli(millis);
        if (kind == 1) {
            return new Result.Got(key, Optional.of(new Read.Value(version, RecordCodec.readBody(in), expiresAt)));
        }
        boolean created = in.get() != 0;
        long fence = in.getLong();
        Applied applied = new Applied(version, created, expiresAt,
                fence == 0 ? OptionalLong.empty() : OptionalLong.of(fence), null);
        return kind == 2 ? new Result.Stored(key, applied) : new Result.Deleted(key, applied);
    }

    private static int size(Key key, @Nullable Body value) {
        return ENTRY_BYTES + key.length() + (value == null ? 0 : value.value().length());
    }

    private static ByteBuffer allocate(IntStream sizes) {
        return ByteBuffer.allocate(ENTRY_BYTES + sizes.sum()).put(FORMAT);
    }

    private static ByteBuffer open(Body stored) {
        ByteBuffer in = ByteBuffer.wrap(stored.value().array());
        if (in.get() != FORMAT) {
            throw new IllegalStateException("a value of a transaction has an unknown format");
        }
        return in;
    }

    private static ByteBuffer write(Key key, ByteBuffer out) {
        key.writeTo(out.putShort((short) key.length()));
        return out;
    }

    private static Key readKey(ByteBuffer in) {
        return Key.ofUtf8(Bytes.read(in, in.getShort()).array());
    }

    private static Body body(ByteBuffer written) {
        byte[] bytes = new byte[written.position()];
        written.get(0, bytes);
        return new Body("", Bytes.wrap(bytes));
    }
}
