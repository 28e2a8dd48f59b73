package io.kadmos.dht.register.upkeep;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Queue;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

import io.kadmos.dht.call.Call;
import io.kadmos.dht.id.Key;
import io.kadmos.dht.message.BodyInclusion;
import io.kadmos.dht.message.Request.Accept;
import io.kadmos.dht.message.Request.ListRows;
import io.kadmos.dht.message.Request.Query;
import io.kadmos.dht.message.Response;
import io.kadmos.dht.message.RowDigest;
import io.kadmos.dht.record.Ballot;
import io.kadmos.dht.record.HybridClock;
import io.kadmos.dht.record.Member;
import io.kadmos.dht.record.SlotEpoch;
import io.kadmos.dht.record.StoredRecord;
import io.kadmos.dht.register.NotApplied;
import io.kadmos.dht.register.coordinator.RegisterClient;
import io.kadmos.dht.register.coordinator.round.PreferredMembers;
import io.kadmos.dht.register.coordinator.round.ReplicaValue;
import io.kadmos.dht.register.replica.ReplicaContext;
import io.kadmos.dht.register.upkeep.MissingRows.Remedy;
import io.kadmos.dht.rpc.CallResult;
import io.kadmos.dht.runtime.EventLoop;
import io.kadmos.dht.storage.Row;

/**
 * Pulls from one member the records of one slot that are newer there (protocol.md R16). This replica accepts a record
 * of the current epoch at the record's own ballot, as if its ACCEPT had merely been delayed. An identity round decides
 * a value of an older epoch, a record below this replica's promise, and a row that is corrupt here. Tombstones of older
 * epochs are never pulled, and this replica drops those that the member has dropped. If the member does not respond,
 * the pull ends, and the next repair starts it again. Event loop only.
 */
final class SlotPull {

    /** The timeout of one request. */
    static final Call CALL = Call.within(Duration.ofSeconds(5));
    /** The same for a request that transfers rows or values. */
    static final Call TRANSFER = CALL.inBulk();
    /** More recent records are probably still in flight to this replica, so the pull skips them. */
    static final Duration YOUTH = Duration.ofSeconds(2);
    /**
     * The pause between two pages, as a multiple of the time that the local scan took. One missed write makes all
     * members list the whole slot, and about a dozen pulls share a disk. Without pauses they would slow the replica
     * down, and it would miss further writes.
     */
    private static final int PAUSE_PER_SCAN = 32;
    private static final Duration MAX_PAUSE = Duration.ofSeconds(1);

    private final ReplicaContext replica;
    private final PreferredMembers members;
    private final RegisterClient registers;
    private final EventLoop loop;
    private final MissingRows missing;
    private final Member source;
    private final SlotEpoch where;
    private final OldTombstones tombstones;
    private Consumer<Result> done = _ -> {};
    private Result outcome = Result.COMPLETE;
    private Duration pause = Duration.ZERO;
    private boolean isProof;

    /** Whether this replica still lacks records that the member has listed. */
    enum Result {
        COMPLETE, SKIPPED_RECENT, FAILED
    }

    SlotPull(ReplicaContext replica, RegisterClient registers, MissingRows missing, Member source, SlotEpoch where) {
        this.replica = replica;
        this.members = registers.gateway().members();
        this.registers = registers;
        this.loop = registers.gateway().loop();
        this.missing = missing;
        this.source = source;
        this.where = where;
        this.tombstones = new OldTombstones(replica.table(), replica.rows(), loop);
    }

    void start(Consumer<Result> whenDone) {
        done = whenDone;
        pullAfter(null);
    }

    /**
     * Also pulls recent records, and reports {@code COMPLETE} only if this replica then holds every listed record or a
     * later one (protocol.md R35).
     */
    void startAsProof(Consumer<Result> whenDone) {
        isProof = true;
        start(whenDone);
    }

    private void pullAfter(@Nullable Key after) {
        members.ask(source, new ListRows(where, after), TRANSFER, result -> {
            if (result instanceof CallResult.Responded(Response.Rows theirs, _)) {
                Key next = theirs.more() && !theirs.rows().isEmpty() ? theirs.rows().getLast().key() : null;
                tombstones.forgetLike(where, after, theirs);
                proceed(!isProof || theirs.rows().stream().noneMatch(RowDigest::isCorrupt),
                        () -> pullDiffering(after, theirs.rows(), next));
            } else {
                done.accept(Result.FAILED);
            }
        });
    }

    /**
     * Pulls the rows of a page that differ from this replica's. One scan finds the rows that are equal here. Loading
     * them all would evict clients' rows from the cache.
     */
    private void pullDiffering(@Nullable Key after, List<RowDigest> theirs, @Nullable Key next) {
        Duration began = loop.uptime();
        replica.rows().list(where.slot(), after, Response.Rows.MAX_ROWS, ours -> {
            pause = Collections.min(List.of(loop.uptime().minus(began).multipliedBy(PAUSE_PER_SCAN), MAX_PAUSE));
            Queue<RowDigest> differing = new ArrayDeque<>(theirs);
            ours.ifPresent(listing -> differing.removeAll(new HashSet<>(RepairServer.rows(listing).rows())));
            pull(differing, next);
        });
    }

    private void pull(Queue<RowDigest> rows, @Nullable Key next) {
        RowDigest row = rows.poll();
        if (row != null) {
            pull(row, () -> loop.execute(() -> pull(rows, next)));
        } else if (next != null) {
            loop.schedule(pause, () -> pullAfter(next));
        } else {
            done.accept(outcome);
        }
    }

    private void pull(RowDigest theirs, Runnable proceed) {
        if (theirs.isCorrupt()) {
            proceed.run();
            return;
        }
        replica.rows().loadHeader(where.slot(), theirs.key(), row -> {
            Ballot ours = accepted(row);
            Runnable pulled = isProof ? () -> verify(theirs, proceed) : proceed;
            if (isUpToDate(ours, theirs.accepted())) {
                proceed.run();
            } else if (!isProof && isRecent(theirs.accepted())) {
                outcome = outcome == Result.FAILED ? outcome : Result.SKIPPED_RECENT;
                proceed.run();
            } else if (theirs.accepted().epoch() == where.epoch() && !row.isCorrupt()) {
                pullRecord(theirs.key(), pulled);
            } else if (ours == null && !row.isCorrupt()) {
                unlessDeleted(theirs.key(), remedy -> apply(remedy, theirs.key(), row.promised(where.epoch()), pulled),
                        proceed);
            } else {
                identityRound(theirs.key(), row.promised(where.epoch()), pulled);
            }
        });
    }

    /**
     * Checks that this replica now has the listed record, or a later one. An identity round succeeds with any quorum,
     * which need not include this replica.
     */
    private void verify(RowDigest theirs, Runnable proceed) {
        replica.rows().loadHeader(where.slot(), theirs.key(),
                row -> proceed(isUpToDate(accepted(row), theirs.accepted()), proceed));
    }

    private static @Nullable Ballot accepted(Row row) {
        return row.isCorrupt() ? null : row.record().map(StoredRecord::accepted).orElse(null);
    }

    /**
     * Whether this replica needs nothing from the other. Two different records of older epochs prove nothing about each
     * other. So against a record of an older epoch, only an equal one or one of the current epoch is enough here.
     */
    private boolean isUpToDate(@Nullable Ballot ours, Ballot theirs) {
        if (theirs.epoch() == where.epoch()) {
            return ours != null && !ours.isBelow(theirs);
        }
        return ours != null && (ours.epoch() == where.epoch() || ours.equals(theirs));
    }

    /**
     * Whether the timestamp of a ballot is close to the current time, in either direction. A ballot from a clock that
     * ran far ahead does not count as recent, or it would be skipped until that time arrives.
     */
    private boolean isRecent(Ballot accepted) {
        Duration age = Duration.between(HybridClock.time(accepted.hlc()), loop.wallTime());
        return age.abs().compareTo(YOUTH) < 0;
    }

    /**
     * Leaves alone a tombstone of an older epoch that this replica lacks: the source will drop it, too
     * (protocol.md G2). An identity round would make a new one, in the current epoch, at all members.
     * {@link MissingRows} decides about a value.
     */
    private void unlessDeleted(Key key, Consumer<Remedy> decided, Runnable proceed) {
        members.ask(source, new Query(where, key, BodyInclusion.IF_SMALL), CALL, result -> {
            boolean isValue = result instanceof CallResult.Responded(Response.Current(var header, _, _), _)
                    && header != null && !header.tombstone();
            if (isValue) {
                missing.check(where, key, decided);
            } else {
                proceed(result instanceof CallResult.Responded(Response.Current _, _), proceed);
            }
        });
    }

    private void apply(Remedy remedy, Key key, Ballot promised, Runnable proceed) {
        switch (remedy) {
            case SETTLE -> identityRound(key, promised, proceed);
            case RESTORE -> {
                registers.gateway().clock().observe(promised.hlc());
                registers.restore(key, CALL, restored -> proceed(!(restored instanceof NotApplied), proceed));
            }
            case NONE -> proceed.run();
        }
    }

    /**
     * Copies the record of a key from the source. Without disk space, this replica still pulls tombstones, which free
     * space.
     */
    private void pullRecord(Key key, Runnable proceed) {
        BodyInclusion bodies = replica.rows().hasSpaceForAnyRecord() ? BodyInclusion.ALWAYS : BodyInclusion.IF_SMALL;
        members.ask(source, new Query(where, key, bodies), TRANSFER, result -> {
            if (result instanceof CallResult.Responded(Response.Current(var header, var body, _), _) && header != null
                    && header.accepted().epoch() == where.epoch() && (body != null || header.tombstone())) {
                accept(key, new ReplicaValue(header, body).record(header.accepted()), proceed);
            } else {
                proceed(false, proceed);
            }
        });
    }

    /**
     * Accepts the record here. If a promise of this replica forbids the ballot, for example the promise up to the
     * ceiling after a start, an identity round decides.
     */
    private void accept(Key key, StoredRecord record, Runnable proceed) {
        members.ask(replica.self(), new Accept(where, key, record), CALL, result -> {
            if (result instanceof CallResult.Responded(Response.Preempted(var promised), _)) {
                identityRound(key, promised, proceed);
            } else {
                proceed(result instanceof CallResult.Responded(Response.Accepted _, _), proceed);
            }
        });
    }

    /**
     * Runs an identity round above what this replica has promised. That may lie ahead of the clock of this node, since
     * a row that cannot be read counts as promised up to the ceiling. A round below it would succeed at the other
     * members and never reach this replica (protocol.md R15). The round writes even if its quorum has no row, because
     * the source may be in none of this node's quorums.
     */
    private void identityRound(Key key, Ballot promised, Runnable proceed) {
        registers.gateway().clock().observe(promised.hlc());
        registers.settle(key, CALL, settled -> proceed(!(settled instanceof NotApplied), proceed));
    }

    private void proceed(boolean hasSucceeded, Runnable next) {
        if (!hasSucceeded) {
            outcome = Result.FAILED;
        }
        next.run();
    }
}
