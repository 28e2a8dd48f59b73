package io.kadmos.dht.register.large;

import static io.kadmos.dht.register.large.UploadRecords.BACKGROUND;

import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.quorum.Votes;
import io.kadmos.dht.record.Configuration;
import io.kadmos.dht.record.Manifest;
import io.kadmos.dht.record.Member;
import io.kadmos.dht.record.UploadId;
import io.kadmos.dht.register.Conditions;
import io.kadmos.dht.register.LargeValueSettings;
import io.kadmos.dht.register.Read;
import io.kadmos.dht.register.ReadOutcome;
import io.kadmos.dht.register.gateway.PreferredMembers;
import io.kadmos.dht.register.gateway.RegisterClient;
import io.kadmos.dht.register.large.UploadRecord.State;
import io.kadmos.dht.register.replica.ReplicaContext;
import io.kadmos.dht.storage.UploadIndex;

/**
 * One visit of the collector to one upload (protocol.md L5, L6).
 *
 * <ul>
 * <li>An open record that is unchanged for the grace period is closed.
 * <li>A closed record becomes dead once a round has proved that the client's key does not name the upload.
 * <li>A dead record that is unchanged for the grace period is deleted.
 * <li>Chunks without an upload record are deleted.
 * </ul>
 *
 * <p>
 * Most uploads need nothing, so a visit begins with reads of one member. These only decide whether to try a step: every
 * step is a conditional write, or rests on a linearizable read. The nearest member of a slot takes a step first, and
 * each further member two passes later. Event loop only.
 */
final class UploadVisit {

    /** Replicas load a chunk before they delete it, so this limits memory. */
    private static final int DELETES_AT_ONCE = 4;
    private static final int COUNTED_AT_ONCE = 1024;

    private final ReplicaContext replica;
    private final RegisterClient registers;
    private final UploadRecords records;
    private final LargeValueSettings settings;
    private final ChunkCollector collector;
    private final UploadIndex index;
    private final UploadId upload;
    private final Runnable done;

    /** What all visits of a collector share. */
    record Shared(ReplicaContext replica, RegisterClient registers, LargeValueSettings settings,
            ChunkCollector collector) {}

    UploadVisit(Shared context, UploadId upload, Runnable done) {
        this.replica = context.replica;
        this.registers = context.registers;
        this.records = new UploadRecords(registers);
        this.settings = context.settings;
        this.collector = context.collector;
        this.index = replica.rows().uploads();
        this.upload = upload;
        this.done = done;
    }

    void start() {
        if (!hasQuorum(upload.recordKey())) {
            skip();
            return;
        }
        registers.readLocal(upload.recordKey(), BACKGROUND,
                ifRead(read -> read.value().ifPresentOrElse(this::visit, this::visitOrphans)));
    }

    private void visit(Read.Value value) {
        UploadRecord record = UploadRecord.of(value.body());
        Conditions unchanged = UploadRecords.unchanged(value.version());
        switch (record.state()) {
            case OPEN -> whenDue(value, settings.grace(),
                    () -> records.advance(upload, State.CLOSED, unchanged, done), done);
            case CLOSED -> visitClosed(value, record.owner());
            case DEAD -> whenDue(value, settings.grace(),
                    () -> records.delete(upload.recordKey(), unchanged, this::countPending), this::countPending);
        }
    }

    private void visitClosed(Read.Value value, Key owner) {
        if (!isMember(upload.recordKey())) {
            done.run();
            return;
        }
        registers.readLocal(owner, BACKGROUND, ifRead(read -> {
            if (namesUpload(read)) {
                done.run();
            } else {
                whenDue(value, Duration.ZERO, () -> proveDead(owner), done);
            }
        }));
    }

    private void whenDue(Read.Value value, Duration wait, Runnable step, Runnable otherwise) {
        Duration age = collector.unchangedFor(upload, Optional.of(value.version()));
        (isDue(upload.recordKey(), age.minus(wait)) ? step : otherwise).run();
    }

    /** The order matters: the round on the client's key must begin after the record is known to be closed. */
    private void proveDead(Key owner) {
        readRecord(ifRead(record -> {
            if (UploadRecord.of(record).filter(each -> each.state() != State.OPEN).isEmpty()) {
                done.run();
                return;
            }
            // A plain read would be no proof, because a commit's ACCEPT may still reach a member.
            registers.settle(owner, BACKGROUND, ifRead(read -> {
                if (namesUpload(read)) {
                    done.run();
                } else {
                    records.advance(upload, State.DEAD, Conditions.NONE, this::countPending);
                }
            }));
        }));
    }

    private void readRecord(Consumer<ReadOutcome> read) {
        registers.read(upload.recordKey(), BACKGROUND, read);
    }

    private void visitOrphans() {
        Duration age = collector.unchangedFor(upload, Optional.empty());
        index.chunks(upload, null, 1, first -> {
            if (first.isEmpty()) {
                done.run();
                return;
            }
            readRecord(ifRead(record -> {
                if (record.value().isPresent()) {
                    done.run();
                } else {
                    unlessNamed(null, () -> deleteChunks(null, age));
                }
            }));
        });
    }

    /** Keeps the chunks of a value whose upload record was lost in a recovery or discarded as corrupt. */
    private void unlessNamed(@Nullable Key after, Runnable delete) {
        index.chunks(upload, after, 1, next -> {
            if (next.isEmpty()) {
                countPending();
            } else if (!hasQuorum(next.getFirst().key())) {
                unlessNamed(next.getFirst().key(), delete);
            } else {
                registers.readAnyCopy(next.getFirst().key(), BACKGROUND, outcome -> {
                    if (outcome instanceof Read(var chunk) && chunk.isPresent()) {
                        registers.read(Chunks.owner(chunk.get().body()), BACKGROUND,
                                ifRead(read -> (namesUpload(read) ? done : delete).run()));
                    } else {
                        unlessNamed(next.getFirst().key(), delete);
                    }
                });
            }
        });
    }

    private void deleteChunks(@Nullable Key after, Duration age) {
        index.chunks(upload, after, DELETES_AT_ONCE, page -> {
            if (page.isEmpty()) {
                countPending();
                return;
            }
            List<Key> due = page.stream().map(UploadIndex.Chunk::key)
                    .filter(key -> isDue(key, age) && hasQuorum(key)).toList();
            deleteAll(due, () -> deleteChunks(page.getLast().key(), age));
        });
    }

    private void deleteAll(List<Key> chunks, Runnable deleted) {
        if (chunks.isEmpty()) {
            deleted.run();
            return;
        }
        Set<Key> open = new HashSet<>(chunks);
        chunks.forEach(key -> records.delete(key, Conditions.NONE, () -> {
            if (open.remove(key) && open.isEmpty()) {
                deleted.run();
            }
        }));
    }

    private void countPending() {
        countPending(null);
    }

    private void countPending(@Nullable Key after) {
        index.chunks(upload, after, COUNTED_AT_ONCE, page -> {
            collector.addPending(page.stream().mapToLong(UploadIndex.Chunk::bytes).sum());
            if (page.size() == COUNTED_AT_ONCE) {
                countPending(page.getLast().key());
            } else {
                done.run();
            }
        });
    }

    private boolean namesUpload(Read read) {
        return read.value().flatMap(value -> Manifest.of(value.body()))
                .filter(manifest -> manifest.upload().equals(upload)).isPresent();
    }

    private Consumer<ReadOutcome> ifRead(Consumer<Read> next) {
        return outcome -> {
            if (outcome instanceof Read read) {
                next.accept(read);
            } else {
                skip();
            }
        };
    }

    private void skip() {
        collector.skipped(upload);
        done.run();
    }

    /** Whether this node is a member of the key's slot, and the members before it have had their turns. */
    private boolean isDue(Key key, Duration overdue) {
        long before = members(key).stream().takeWhile(member -> !member.equals(replica.self()))
                .filter(registers.gateway().members()::isTrusted).count();
        return isMember(key) && overdue.compareTo(settings.collectionInterval().multipliedBy(2 * before)) >= 0;
    }

    private boolean isMember(Key key) {
        return members(key).contains(replica.self());
    }

    /** Without a quorum, an operation would block the pass until it times out. */
    private boolean hasQuorum(Key key) {
        PreferredMembers members = registers.gateway().members();
        return configuration(key).map(each -> Votes.cast(each, members::isTrusted).isWon()).orElse(false);
    }

    private List<Member> members(Key key) {
        return configuration(key).map(Configuration::members).orElse(List.of());
    }

    private Optional<Configuration> configuration(Key key) {
        return replica.table().configuration(replica.table().slotOf(key));
    }
}
