package io.kadmos.dht.register.access;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.quorum.Parallel;
import io.kadmos.dht.record.AccessDocument;
import io.kadmos.dht.register.AccessOutcome;
import io.kadmos.dht.register.NotApplied;
import io.kadmos.dht.register.OutcomeUnknown;
import io.kadmos.dht.register.Refused;
import io.kadmos.dht.register.coordinator.round.Deadline;
import io.kadmos.dht.runtime.EventLoop;

/**
 * Edits the access document and revokes tokens (protocol.md D2). A change succeeds once all registers have it and every
 * read that missed it is too old to serve a request. That includes a change which is already visible, because its first
 * attempt may have stopped midway. Event loop only.
 */
public record AccessChanges(AccessRegisters registers) {

    /** The margin covers clocks whose rates differ by up to 8%. */
    public static final Duration WAIT = AccessCopy.MAX_AGE.plusMillis(250);

    /** A register without a quorum uses up its time limit, which should not delay a revocation. */
    private static final Duration WAIT_FOR_OTHERS = Duration.ofSeconds(1);
    private static final int MAX_BYTES_IN_FLIGHT = 4 << 20;

    /** Merges all registers into the copy, and reports whether all were read. */
    public void readAll(Consumer<Boolean> done) {
        forAll(AccessRegisters.KEYS, AccessRegisters.KEYS.size(),
                (key, ended) -> registers.read(key, AccessCopy.MAX_AGE, ended), done);
    }

    /** Merges the registers that respond within a second into the copy. The callback may run twice. */
    public void readReachable(Runnable done) {
        EventLoop.Timer limit = registers.gateway().loop().schedule(WAIT_FOR_OTHERS, done);
        readAll(_ -> {
            limit.cancel();
            done.run();
        });
    }

    /** Replaces the content, unless it has been edited since {@link #readAll} has produced the base. */
    public void edit(AccessDocument base, String content, Consumer<AccessOutcome> done) {
        AccessDocument next = new AccessDocument(Math.max(registers.gateway().tick(), base.revision() + 1), content,
                base.revoked());
        if (growsBeyond(AccessDocument.MAX_EDITED_BYTES, base, next)) {
            done.accept(AccessOutcome.TOO_LARGE);
            return;
        }
        registers.write(AccessRegisters.KEYS.getFirst(), next, base.revision(), AccessRegisters.TRANSFER, outcome -> {
            if (AccessRegisters.isStored(outcome)) {
                publish(next, done);
            } else if (outcome instanceof Refused(AccessOutcome refusal)) {
                done.accept(refusal);
            } else {
                done.accept(outcome instanceof NotApplied ? AccessOutcome.NOT_APPLIED : AccessOutcome.UNKNOWN);
            }
        });
    }

    /** Revokes the tokens with these hashes. Any one register suffices for the revocation to spread. */
    public void revoke(Set<String> hashes, String name, Consumer<AccessOutcome> done) {
        AccessDocument known = registers.document();
        AccessDocument.Revocation now = new AccessDocument.Revocation(registers.gateway().tick(), name);
        SortedMap<String, AccessDocument.Revocation> revoked = new TreeMap<>(known.revoked());
        hashes.forEach(hash -> revoked.putIfAbsent(hash, now));
        AccessDocument next = new AccessDocument(known.revision(), known.content(), revoked);
        if (growsBeyond(AccessDocument.MAX_BYTES, known, next)) {
            done.accept(AccessOutcome.TOO_LARGE);
        } else {
            publish(next, done);
        }
    }

    /** Writes what any register or this node still has to all registers, after a recovery (protocol.md D4). */
    public void repair(Consumer<AccessOutcome> done) {
        readAll(areRead -> {
            if (registers.document().isEmpty()) {
                done.accept(areRead ? AccessOutcome.IN_FORCE : AccessOutcome.UNKNOWN);
            } else {
                publish(registers.document(), outcome -> done.accept(areRead ? outcome : AccessOutcome.UNKNOWN));
            }
        });
    }

    private static boolean growsBeyond(int limit, AccessDocument before, AccessDocument after) {
        return after.encode().length > Math.max(limit, before.encode().length);
    }

    private void publish(AccessDocument change, Consumer<AccessOutcome> done) {
        registers.learn(change);
        writeAll(AccessRegisters.KEYS, areWritten -> {
            if (areWritten) {
                outwaitEarlierReads(() -> done.accept(AccessOutcome.IN_FORCE));
            } else {
                done.accept(AccessOutcome.UNKNOWN);
            }
        });
    }

    void writeAll(List<Key> keys, Consumer<Boolean> done) {
        forAll(keys, Math.max(1, MAX_BYTES_IN_FLIGHT / registers.document().encode().length),
                (key, ended) -> write(key, Deadline.of(AccessRegisters.TRANSFER, registers.gateway().loop()), ended),
                done);
    }

    /** Writes the document to a register. Merging twice is harmless, so a write with an unknown outcome is repeated. */
    private void write(Key key, Deadline deadline, Consumer<Boolean> done) {
        registers.write(key, registers.document(), Long.MAX_VALUE, deadline.call(), outcome -> {
            if (outcome instanceof OutcomeUnknown && !deadline.hasPassed()) {
                write(key, deadline, done);
            } else {
                done.accept(AccessRegisters.isStored(outcome));
            }
        });
    }

    void outwaitEarlierReads(Runnable done) {
        registers.gateway().loop().schedule(WAIT, done);
    }

    /** Reports whether a step has succeeded for all keys. */
    private static void forAll(List<Key> keys, int atOnce, BiConsumer<Key, Consumer<Boolean>> step,
            Consumer<Boolean> done) {
        List<Boolean> results = new ArrayList<>();
        Parallel.forEach(keys, atOnce, (key, ended) -> step.accept(key, result -> {
            results.add(result);
            ended.run();
        }), () -> done.accept(!results.contains(false)));
    }
}
