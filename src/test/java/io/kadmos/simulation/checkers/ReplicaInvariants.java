package io.kadmos.simulation.checkers;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.record.Ballot;
import io.kadmos.dht.record.OpId;
import io.kadmos.dht.record.StoredRecord;
import io.kadmos.dht.record.Version;
import io.kadmos.dht.record.WriteHistory;
import io.kadmos.dht.storage.DurableRows;
import io.kadmos.simulation.runtime.Findings;
import io.kadmos.simulation.runtime.RowWrite;

/**
 * Invariants of the replicas' disks that must always hold: the accepted ballot of a replica that is not just a cache
 * never decreases, a ballot or version of a key identifies the same value everywhere, and every result returned to a
 * client is durable on a quorum.
 */
public final class ReplicaInvariants implements Consumer<RowWrite> {

    private final Findings findings;
    private final Predicate<RowWrite> hasVote;
    private final ChunkInvariants chunks;
    private final Map<Accepted, StoredRecord> byBallot = new HashMap<>();
    private final Map<Written, StoredRecord> byVersion = new HashMap<>();

    private final Map<Key, Traces> traces = new HashMap<>();

    private record Accepted(Key key, Ballot ballot) {}

    private record Written(Key key, Version version) {}

    /** The readable copies of a row that would survive a crash, and how many must hold an acknowledged write. */
    public record Durable(List<StoredRecord> copies, int needed) {

        private long count(Predicate<StoredRecord> holds) {
            return copies.stream().filter(holds).count();
        }
    }

    /** Creates the invariants; {@code hasVote} determines whether a written row is more than a cached copy. */
    public ReplicaInvariants(Findings findings, Predicate<RowWrite> hasVote, ChunkInvariants chunks) {
        this.chunks = chunks;
        this.findings = findings;
        this.hasVote = hasVote;
    }

    @Override
    public void accept(RowWrite write) {
        Key key = DurableRows.keyOf(write.row().bytes());
        byte[] written = write.after();
        if (written == null) {
            return;
        }
        StoredRecord after = DurableRows.read(written, write.bodyAfter()).orElse(null);
        if (after == null) {
            findings.add(key, "machine " + write.machine() + " writes a damaged row");
            return;
        }
        StoredRecord unlocked = new StoredRecord(after.header().unlocked(), after.body());
        traces(key).seen(unlocked);
        chunks.written(key, unlocked);
        Optional<StoredRecord> before = Optional.ofNullable(write.before())
                .flatMap(row -> DurableRows.read(row, write.bodyBefore()));
        if (before.filter(held -> after.accepted().isBelow(held.accepted())).isPresent() && hasVote.test(write)) {
            findings.add(key, "machine " + write.machine() + " accepts " + after.accepted() + " after "
                    + before.orElseThrow().accepted());
        }
        StoredRecord sameBallot = byBallot.putIfAbsent(new Accepted(key, after.accepted()), after);
        if (sameBallot != null && !sameBallot.equals(after)) {
            findings.add(key, "two records at one ballot: " + sameBallot.header() + " and " + after.header());
        }
        StoredRecord sameVersion = byVersion.putIfAbsent(new Written(key, after.header().version()), unlocked);
        if (sameVersion != null && !isSameValue(sameVersion, unlocked)) {
            findings.add(key, "two values of one version: " + sameVersion.header() + " and " + after.header());
        }
    }

    /** The writes of a key that were observed on the disks. */
    public Traces traces(Key key) {
        return traces.computeIfAbsent(key, _ -> Traces.complete());
    }

    /** Checks an acknowledged write against the rows that are durable at this moment. */
    public void acknowledged(Key key, OpId op, Version version, List<Durable> durable) {
        if (durable.stream().noneMatch(each -> each.count(row -> hasSeen(row, op, version)) >= each.needed())) {
            findings.add(key, "acknowledged without a quorum of durable copies of " + version.text());
        }
    }

    /** Like {@link #acknowledged}, for the first write of a key, whose version is not known. */
    public void created(Key key, OpId op, List<Durable> durable) {
        Predicate<StoredRecord> hasSeen = row -> row.header().history().find(op).isPresent()
                || row.header().history().newest().size() == WriteHistory.REMEMBERED;
        if (durable.stream().noneMatch(each -> each.count(hasSeen) >= each.needed())) {
            findings.add(key, "created in a group without a quorum of durable copies");
        }
    }

    /** Checks a value that was read against the rows that are durable at this moment. */
    public void read(Key key, Version version, List<Durable> durable) {
        if (durable.stream().noneMatch(each -> each.count(row -> isAtLeast(row, version)) >= each.needed())) {
            findings.add(key, "read " + version.text() + " without a quorum of durable copies");
        }
    }

    private static boolean isAtLeast(StoredRecord row, Version version) {
        return row.header().version().compareTo(version) >= 0 || isBeyondMemory(row, version)
                || row.header().history().newest().stream().anyMatch(each -> each.version().equals(version));
    }

    /** Whether a row holds the write or a later one. */
    private static boolean hasSeen(StoredRecord row, OpId op, Version version) {
        return row.header().version().equals(version) || row.header().history().find(op).isPresent()
                || isBeyondMemory(row, version) || isInBatch(row, op, version);
    }

    /** The entry of a batch of puts names only the last one, which has a later version of the same gateway (R36). */
    private static boolean isInBatch(StoredRecord row, OpId op, Version version) {
        return !op.isKeyed() && row.header().history().newest().stream().anyMatch(each -> each.writes() > 1
                && Traces.isOfSameGateway(each.version(), version)
                && each.version().compareTo(version) > 0);
    }

    private static boolean isBeyondMemory(StoredRecord row, Version version) {
        return row.header().history().newest().size() == WriteHistory.REMEMBERED
                && Long.compareUnsigned(row.accepted().hlc(), version.hlc()) > 0;
    }

    private static boolean isSameValue(StoredRecord a, StoredRecord b) {
        return a.body().equals(b.body()) && a.header().tombstone() == b.header().tombstone()
                && a.header().expiresAtMillis() == b.header().expiresAtMillis();
    }
}
