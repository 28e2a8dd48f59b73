package io.kadmos.dht.register.coordinator.write;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.time.Duration;
import java.time.Instant;
import java.util.List;

import io.kadmos.dht.id.Id;
import io.kadmos.dht.record.AppliedOp;
import io.kadmos.dht.record.Ballot;
import io.kadmos.dht.record.Body;
import io.kadmos.dht.record.Bytes;
import io.kadmos.dht.record.Configuration;
import io.kadmos.dht.record.ConfigurationTransition;
import io.kadmos.dht.record.DiskId;
import io.kadmos.dht.record.HybridClock;
import io.kadmos.dht.record.Member;
import io.kadmos.dht.record.OpId;
import io.kadmos.dht.record.RecordHeader;
import io.kadmos.dht.record.StoredRecord;
import io.kadmos.dht.record.TrustedTime;
import io.kadmos.dht.record.Version;
import io.kadmos.dht.record.WriteHistory;
import io.kadmos.dht.register.Conditions;
import io.kadmos.dht.register.Mutation;
import io.kadmos.dht.register.coordinator.round.ReplicaValue;

/** Sample values shared by the tests in this package. */
public final class Samples {

    public static final Instant NOW = Instant.parse("2026-01-01T00:00:00Z");
    public static final TrustedTime TIME = TrustedTime.of(NOW, Duration.ofDays(1));
    public static final int EPOCH = 5;
    public static final Member A = new Member(Id.ofNode("c", "a"), new DiskId(1, 1));
    public static final Member B = new Member(Id.ofNode("c", "b"), new DiskId(2, 2));
    public static final Member C = new Member(Id.ofNode("c", "c"), new DiskId(3, 3));
    public static final Member OUTSIDER = new Member(Id.ofNode("c", "stranger"), new DiskId(4, 4));
    public static final Configuration CONFIGURATION = new Configuration(EPOCH, List.of(A, B, C));
    public static final ConfigurationTransition NEWER = new ConfigurationTransition(CONFIGURATION,
            new Configuration(EPOCH + 1, List.of(A, B)));
    public static final OpId OP = OpId.once(2);

    private Samples() {}

    public static Ballot ballot(int counter) {
        return new Ballot(EPOCH, HybridClock.at(NOW) + counter, 7);
    }

    public static Version version(int counter) {
        return new Version(HybridClock.at(NOW) + counter, 7);
    }

    public static Body body(String text) {
        return new Body("text/plain", Bytes.wrap(text.getBytes(UTF_8)));
    }

    public static Mutation put(String text, Conditions conditions) {
        return new Mutation(OP, conditions, new Mutation.Effect.Put(body(text), null));
    }

    /** The record produced by write number {@code counter} of another client. */
    public static StoredRecord record(int counter, String text) {
        return record(ballot(counter), counter, text, RecordHeader.NEVER);
    }

    public static StoredRecord record(Ballot accepted, int counter, String text, long expiresAtMillis) {
        WriteHistory history = WriteHistory.beginningIn(EPOCH);
        for (int i = 1; i <= counter; i++) {
            history = history.push(new AppliedOp(OpId.once(99L << 32 | i), version(i), i == 1));
        }
        return new StoredRecord(new RecordHeader(accepted, version(counter), false, expiresAtMillis, history),
                body(text));
    }

    public static StoredRecord tombstone(int counter) {
        RecordHeader value = record(counter, "").header();
        return new StoredRecord(
                new RecordHeader(value.accepted(), value.version(), true, RecordHeader.NEVER, value.history()),
                Body.NONE);
    }

    public static ReplicaValue held(StoredRecord record) {
        return new ReplicaValue(record.header(), record.body());
    }

    /** The promises of a quorum whose members hold these values. */
    static Promises promises(ReplicaValue... held) {
        return new Promises(List.of(held), false);
    }

    public static ReplicaValue headerOnly(StoredRecord record) {
        return new ReplicaValue(record.header(), null);
    }
}
