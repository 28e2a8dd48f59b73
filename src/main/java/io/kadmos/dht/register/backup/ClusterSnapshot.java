package io.kadmos.dht.register.backup;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

import io.kadmos.dht.call.Call;
import io.kadmos.dht.id.Key;
import io.kadmos.dht.message.BodyInclusion;
import io.kadmos.dht.message.Request;
import io.kadmos.dht.message.Response;
import io.kadmos.dht.record.Ballot;
import io.kadmos.dht.record.Manifest;
import io.kadmos.dht.record.RecordHeader;
import io.kadmos.dht.record.Slot;
import io.kadmos.dht.record.TransactionKeys;
import io.kadmos.dht.record.TransactionLock;
import io.kadmos.dht.record.TrustedTime;
import io.kadmos.dht.record.Version;
import io.kadmos.dht.register.ChunkOutcome;
import io.kadmos.dht.register.ListOutcome;
import io.kadmos.dht.register.NotApplied;
import io.kadmos.dht.register.Read;
import io.kadmos.dht.register.ReadOutcome;
import io.kadmos.dht.register.coordinator.round.Deadline;
import io.kadmos.dht.register.coordinator.round.GatewayContext;
import io.kadmos.dht.register.coordinator.round.ReplicaValue;
import io.kadmos.dht.register.large.Chunks;
import io.kadmos.dht.register.transaction.TransactionCodec;

/**
 * Reads the keys of a cluster as they were at the moment of a {@link SnapshotRun} (protocol.md K3, K4). A key has the
 * record with the highest ballot in a quorum of snapshots, which is what a round would have adopted after a power
 * failure at that moment. Nothing is written. Each read retries until its deadline, so {@link NotApplied} means that
 * the snapshot is lost, or that the key is corrupt in it. Event loop only.
 */
public final class ClusterSnapshot {

    /** A node keeps a snapshot for a minute. Only reads renew it, so a stalled export releases it (protocol.md K5). */
    private static final Duration RENEWAL_INTERVAL = Duration.ofSeconds(10);
    private static final NotApplied LOST = new NotApplied(NotApplied.Reason.TIMED_OUT);

    private final GatewayContext gateway;
    private final NodeSnapshots snapshots;
    private final SnapshotCalls calls;
    /** One time for all keys, so that values with the same expiry are all included or all omitted. */
    private final TrustedTime time;
    /** The ballot of the committed record of each transaction that holds a lock; empty if it has not committed. */
    private final Map<Version, Optional<Ballot>> decisions = new HashMap<>();
    private Duration renewedAt;

    ClusterSnapshot(GatewayContext gateway, NodeSnapshots snapshots) {
        this.gateway = gateway;
        this.snapshots = snapshots;
        this.calls = new SnapshotCalls(gateway, snapshots);
        this.time = gateway.trustedTime();
        this.renewedAt = gateway.loop().uptime();
    }

    /** Lists the next keys of a slot that have a prefix. The page has the small values, and the rest must be read. */
    public void list(Slot slot, @Nullable Key after, String prefix, Call call, Consumer<ListOutcome> done) {
        calls.askQuorum(slot, Response.SnapshotListed.class,
                (number, withValues) -> new Request.ListSnapshot(number, slot, after, prefix, withValues),
                renewAndBegin(call), pages -> done.accept(pages
                        .<ListOutcome>map(all -> SnapshotPages.merge(all.values(), epoch(slot), time)).orElse(LOST)));
    }

    /** Reads a key. */
    public void read(Key key, Call call, Consumer<ReadOutcome> done) {
        Deadline deadline = renewAndBegin(call);
        Consumer<Optional<ReplicaValue>> reply = found -> done
                .accept(found.<ReadOutcome>map(value -> value.isExpiredAt(time)
                        ? new Read(Optional.empty())
                        : value.read()).orElse(LOST));
        readRecord(key, deadline, found -> {
            TransactionLock lock = found.map(ReplicaValue::lock).orElse(null);
            if (lock == null) {
                reply.accept(found);
            } else {
                resolve(key, found.orElseThrow(), lock.transaction(), deadline, reply);
            }
        });
    }

    /** Reads a chunk of a large value that this snapshot has. */
    public void chunk(Manifest manifest, int index, Call call, Consumer<ChunkOutcome> done) {
        read(manifest.upload().chunkKey(index), call,
                outcome -> done.accept(Chunks.outcome(manifest, index, outcome)));
    }

    /** Frees the snapshots of all nodes. */
    public void close() {
        snapshots.dropAll();
    }

    private Deadline renewAndBegin(Call call) {
        if (gateway.loop().uptime().minus(renewedAt).compareTo(RENEWAL_INTERVAL) >= 0) {
            renewedAt = gateway.loop().uptime();
            snapshots.renew();
        }
        return Deadline.of(call, gateway.loop());
    }

    private int epoch(Slot slot) {
        return snapshots.configuration(slot).epoch();
    }

    private void readRecord(Key key, Deadline deadline, Consumer<Optional<ReplicaValue>> done) {
        Slot slot = gateway.table().slotOf(key);
        calls.askQuorum(slot, Response.Current.class,
                (number, withValues) -> new Request.QuerySnapshot(number, key,
                        withValues ? BodyInclusion.ALWAYS : BodyInclusion.IF_SMALL),
                deadline, responses -> {
                    Optional<ReplicaValue> newest = responses.flatMap(all -> all.values().stream()
                            .map(each -> new ReplicaValue(each.header(), each.body()))
                            .reduce((one, other) -> ReplicaValue.newer(one, other, epoch(slot))));
                    if (newest.isEmpty() || newest.get().hasBody()) {
                        done.accept(newest);
                    } else {
                        calls.fetch(key, newest.get().accepted(epoch(slot)), deadline, done);
                    }
                });
    }

    /** Finds the record that a locked key would have after its transaction was finished or aborted. */
    private void resolve(Key key, ReplicaValue locked, Version transaction, Deadline deadline,
            Consumer<Optional<ReplicaValue>> done) {
        Key recordKey = TransactionKeys.ofRecord(transaction);
        readRecord(recordKey, deadline, found -> {
            Ballot committed = found.flatMap(record -> decide(transaction, record)).orElse(null);
            if (committed == null) {
                done.accept(found.map(_ -> locked.unlocked()));
            } else {
                calls.fetch(recordKey, committed, deadline,
                        record -> done.accept(record.map(commit -> afterCommit(key, locked, commit))));
            }
        });
    }

    /** Two quorums can differ about a commit in flight, so the first one that responds decides for all keys. */
    Optional<Ballot> decide(Version transaction, ReplicaValue record) {
        return decisions.computeIfAbsent(transaction,
                _ -> record.read().value().filter(value -> !TransactionCodec.isOpen(value.body()))
                        .map(_ -> Objects.requireNonNull(record.header()).accepted()));
    }

    private static ReplicaValue afterCommit(Key key, ReplicaValue locked, ReplicaValue commit) {
        RecordHeader header = Objects.requireNonNull(locked.header());
        return TransactionCodec.readRecord(Objects.requireNonNull(commit.body())).getOrDefault(key, Optional.empty())
                .map(write -> write.appliedTo(header, header.accepted()))
                .map(record -> new ReplicaValue(record.header(), record.body())).orElseGet(locked::unlocked);
    }
}
