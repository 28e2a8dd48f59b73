package io.kadmos.dht.register.large;

import static io.kadmos.dht.register.large.UploadRecords.BACKGROUND;

import java.time.Duration;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.quorum.Parallel;
import io.kadmos.dht.quorum.Votes;
import io.kadmos.dht.record.Configuration;
import io.kadmos.dht.record.Manifest;
import io.kadmos.dht.record.Member;
import io.kadmos.dht.record.UploadId;
import io.kadmos.dht.register.Conditions;
import io.kadmos.dht.register.LargeValueSettings;
import io.kadmos.dht.register.Read;
import io.kadmos.dht.register.ReadOutcome;
import io.kadmos.dht.register.WriteOutcome;
import io.kadmos.dht.register.Written;
import io.kadmos.dht.register.coordinator.RegisterClient;
import io.kadmos.dht.register.coordinator.round.PreferredMembers;
import io.kadmos.dht.register.large.UploadRecord.State;
import io.kadmos.dht.register.replica.ReplicaContext;
import io.kadmos.dht.storage.UploadIndex;

/**
 * One visit of the collector to one upload (protocol.md L5 to L7).
 *
 * <ul>
 * <li>An open record that is unchanged for the grace period is closed.
 * <li>A closed record becomes dead once a round has proved that the client's key does not name the upload.
 * <li>A dead record is deleted when it is unchanged for the grace period, or when space is short and no node is
 * downloading the upload.
 * <li>Chunks without an upload record are deleted.
 * </ul>
 *
 * <p>
 * Most uploads need nothing, so a visit begins with reads of one member. These only decide whether to try a step: every
 * step is a conditional write, or rests on a linearizable read. The nearest member of a slot takes a step first, and
 * each further member one turn later. Event loop only.
 */
final class UploadVisit {

    private static final int MAX_CONCURRENT_DELETES = 4;
    /** More than the chunks of the largest value. */
    private static final int MAX_CHUNKS = 2048;

    private final Shared context;
    private final ReplicaContext replica;
    private final RegisterClient registers;
    private final UploadRecords records;
    private final LargeValueSettings settings;
    private final TrackedUpload tracked;
    private final UploadId upload;
    private final Consumer<Result> done;
    /** For how long the record has been unchanged or absent. */
    private Duration age = Duration.ZERO;
    /** This node's chunks, if the upload is garbage. */
    private List<UploadIndex.Chunk> chunks = List.of();

    /** What all visits of a collector share. */
    record Shared(ReplicaContext replica, RegisterClient registers, LargeValueSettings settings,
            ActiveDownloads downloads, BooleanSupplier isUrgent) {}

    /** How a visit ended. */
    sealed interface Result {

        /** The upload is live or gone, or other nodes are responsible for it. */
        record Finished() implements Result {}

        /** Another visit is due after a pause. Until then, this node holds this much garbage of the upload. */
        record Again(Duration pause, long garbageBytes) implements Result {}

        /** A read or write has failed. */
        record Failed() implements Result {}
    }

    UploadVisit(Shared context, TrackedUpload tracked, Consumer<Result> done) {
        this.context = context;
        this.replica = context.replica;
        this.registers = context.registers;
        this.records = new UploadRecords(registers);
        this.settings = context.settings;
        this.tracked = tracked;
        this.upload = tracked.id();
        this.done = done;
    }

    void start() {
        if (isMember(upload.recordKey())) {
            visit();
        } else {
            listChunks(this::visit);
        }
    }

    private void visit() {
        if (chunks.isEmpty() && !isMember(upload.recordKey())) {
            finish();
            return;
        }
        if (!hasQuorum(upload.recordKey())) {
            fail();
            return;
        }
        Consumer<ReadOutcome> found = ifRead(read -> {
            age = tracked.saw(read, registers.gateway().loop().uptime());
            read.value().ifPresentOrElse(this::visit, () -> listChunks(this::visitOrphans));
        });
        // One member may be behind, and only a member is notified when it catches up.
        if (tracked.isInDoubt() || !isMember(upload.recordKey())) {
            readRecord(found);
        } else {
            registers.readLocal(upload.recordKey(), BACKGROUND, found);
        }
    }

    private void visit(Read.Value value) {
        UploadRecord record = UploadRecord.of(value.body());
        Conditions unchanged = UploadRecords.unchanged(value.version());
        if (!isMember(upload.recordKey())) {
            done.accept(record.state() == State.DEAD ? again(settings.grace()) : new Result.Finished());
            return;
        }
        switch (record.state()) {
            case OPEN -> whenDue(settings.grace(), () -> records.advance(upload, State.CLOSED, unchanged, this::wrote));
            case CLOSED -> registers.readLocal(record.owner(), BACKGROUND,
                    ifNotNamed(() -> listChunks(() -> whenDue(Duration.ZERO, () -> proveDead(record.owner())))));
            case DEAD -> listChunks(() -> visitDead(() -> records.delete(upload.recordKey(), unchanged, this::wrote)));
        }
    }

    private void visitDead(Runnable delete) {
        if (!context.isUrgent.getAsBoolean() || age.compareTo(settings.grace()) >= 0) {
            whenDue(settings.grace(), delete);
            return;
        }
        // A gateway that has just read the manifest needs a moment to register its download.
        whenDue(settings.turn().dividedBy(2), () -> context.downloads.checkUnused(upload, checkUnused -> {
            if (checkUnused) {
                delete.run();
            } else {
                done.accept(again(settings.turn()));
            }
        }));
    }

    private void whenDue(Duration wait, Runnable step) {
        Duration left = wait.plus(delay(upload.recordKey())).minus(age);
        if (left.isPositive()) {
            done.accept(again(left));
        } else {
            step.run();
        }
    }

    /**
     * Marks a closed upload as dead if its key does not name it. The order matters: the round on the client's key must
     * begin after the record is known to be closed.
     */
    private void proveDead(Key owner) {
        readRecord(ifRead(record -> {
            if (UploadRecord.of(record).filter(each -> each.state() == State.CLOSED).isEmpty()) {
                fail();
                return;
            }
            // A plain read would be no proof, because a commit's ACCEPT may still reach a member.
            registers.settle(owner, BACKGROUND,
                    ifNotNamed(() -> records.advance(upload, State.DEAD, Conditions.NONE, this::wrote)));
        }));
    }

    private void wrote(WriteOutcome outcome) {
        if (outcome instanceof Written) {
            context.downloads.announce(upload);
            done.accept(again(settings.turn()));
        } else {
            fail();
        }
    }

    private void readRecord(Consumer<ReadOutcome> read) {
        registers.read(upload.recordKey(), BACKGROUND, read);
    }

    private void visitOrphans() {
        if (chunks.isEmpty()) {
            finish();
            return;
        }
        readRecord(ifRead(record -> {
            if (record.value().isPresent()) {
                finish();
            } else {
                unlessNamed(this::deleteChunks);
            }
        }));
    }

    /** Keeps the chunks of a value whose upload record was lost in a recovery or discarded as corrupt. */
    private void unlessNamed(Runnable delete) {
        Consumer<Key> check = owner -> registers.read(owner, BACKGROUND, ifNotNamed(delete));
        tracked.owner().ifPresentOrElse(check, () -> findOwner(reachableChunks().iterator(), check));
    }

    private void findOwner(Iterator<Key> candidates, Consumer<Key> found) {
        if (!candidates.hasNext()) {
            fail();
            return;
        }
        registers.readAnyCopy(candidates.next(), BACKGROUND, outcome -> {
            if (outcome instanceof Read(var chunk) && chunk.isPresent()) {
                found.accept(Chunks.owner(chunk.get().body()));
            } else {
                findOwner(candidates, found);
            }
        });
    }

    private void deleteChunks() {
        List<Key> reachable = reachableChunks();
        List<Key> due = reachable.stream().filter(key -> delay(key).compareTo(age) <= 0).toList();
        Set<Key> deleted = new HashSet<>();
        Parallel.forEach(due, MAX_CONCURRENT_DELETES, (key, next) -> records.delete(key, Conditions.NONE, outcome -> {
            if (outcome instanceof Written) {
                deleted.add(key);
            }
            next.run();
        }), () -> {
            chunks = chunks.stream().filter(chunk -> !deleted.contains(chunk.key())).toList();
            boolean isStuck = deleted.isEmpty() && due.size() == reachable.size();
            done.accept(isStuck ? new Result.Failed() : again(settings.turn()));
        });
    }

    private List<Key> reachableChunks() {
        return chunks.stream().map(UploadIndex.Chunk::key).filter(this::hasQuorum).toList();
    }

    /** Leaves out the chunks of slots that this node has handed over or only pre-copied. */
    private void listChunks(Runnable listed) {
        replica.rows().uploads().chunks(upload, MAX_CHUNKS, found -> {
            chunks = found.stream().filter(chunk -> isMember(chunk.key())).toList();
            listed.run();
        });
    }

    private Consumer<ReadOutcome> ifNotNamed(Runnable next) {
        return ifRead(read -> {
            if (read.value().flatMap(value -> Manifest.of(value.body()))
                    .filter(manifest -> manifest.upload().equals(upload)).isPresent()) {
                finish();
            } else {
                next.run();
            }
        });
    }

    private Consumer<ReadOutcome> ifRead(Consumer<Read> next) {
        return outcome -> {
            if (outcome instanceof Read read) {
                next.accept(read);
            } else {
                fail();
            }
        };
    }

    private Result again(Duration pause) {
        return new Result.Again(pause, chunks.stream().mapToLong(UploadIndex.Chunk::bytes).sum());
    }

    private void finish() {
        done.accept(new Result.Finished());
    }

    private void fail() {
        done.accept(new Result.Failed());
    }

    /** The turns of the members of a key's slot that come before this node. */
    private Duration delay(Key key) {
        return settings.turn().multipliedBy(members(key).stream().takeWhile(member -> !member.equals(replica.self()))
                .filter(registers.gateway().members()::isLikelyToRespond).count());
    }

    private boolean isMember(Key key) {
        return members(key).contains(replica.self());
    }

    /**
     * Whether a quorum of the key's members is likely to respond. Without a quorum, an operation would block other
     * visits until it times out.
     */
    private boolean hasQuorum(Key key) {
        PreferredMembers members = registers.gateway().members();
        return configuration(key).map(each -> Votes.cast(each, members::isLikelyToRespond).isWon()).orElse(false);
    }

    private List<Member> members(Key key) {
        return configuration(key).map(Configuration::members).orElse(List.of());
    }

    private Optional<Configuration> configuration(Key key) {
        return replica.table().configuration(replica.table().slotOf(key));
    }
}
