package io.kadmos.dht.register;

import static io.kadmos.dht.register.ScriptedReplicas.isAcknowledged;
import static io.kadmos.dht.register.ThreeReplicaFixture.FIRST_EPOCH;
import static io.kadmos.dht.register.ThreeReplicaFixture.KEY;
import static io.kadmos.dht.register.ThreeReplicaFixture.SLOT;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

import io.kadmos.dht.message.Request;
import io.kadmos.dht.message.Response;
import io.kadmos.dht.record.Ballot;
import io.kadmos.dht.record.Decree;
import io.kadmos.dht.record.ReplicaState;
import io.kadmos.dht.record.SlotState;
import io.kadmos.dht.record.SlotTransition;
import io.kadmos.dht.record.StoredRecord;
import io.kadmos.dht.slot.reconfiguration.ReconfigurationAcceptor;

/**
 * Scripted scenarios on {@link ScriptedReplicas}, for states that a whole cluster reaches only through a chain of rare
 * faults. Each returns whether a guarantee was broken, and is empty if one of its steps did not happen.
 */
public final class ReplicaScenarios {

    private ReplicaScenarios() {}

    /**
     * A majority has inherited a record of the first epoch that was never chosen, and the third member has not. Returns
     * whether the value that a client reads from that majority disappears afterwards (protocol.md R9).
     */
    public static Optional<Boolean> stragglerRead(long seed) {
        ScriptedReplicas script = new ScriptedReplicas(seed);
        StoredRecord straggler = script.trio.value(1);
        script.a.hold(KEY, straggler);
        script.b.hold(KEY, straggler);
        script.trio.beginSecondEpoch();
        return script.readWithout(script.c, script.a).filter(first -> first.value().isPresent())
                .flatMap(first -> script.readWithout(script.a, script.c).map(second -> !second.equals(first)));
    }

    /**
     * One member has inherited a record of the first epoch that was never chosen. Returns whether its value appears
     * after the other members have reported the key absent (protocol.md R6).
     */
    public static Optional<Boolean> stragglerDenied(long seed) {
        ScriptedReplicas script = new ScriptedReplicas(seed);
        script.a.hold(KEY, script.trio.value(1));
        script.trio.beginSecondEpoch();
        return script.readWithout(script.a, script.c).filter(first -> first.value().isEmpty())
                .flatMap(_ -> script.readWithout(script.c, script.a)).map(second -> second.value().isPresent());
    }

    /**
     * The member that promises first has missed a write. Returns whether a condition on the replaced version holds
     * (protocol.md R7).
     */
    public static Optional<Boolean> firstPromiseIsStale(long seed) {
        ScriptedReplicas script = new ScriptedReplicas(seed);
        return script.store(script.a, "old").flatMap(isOld -> {
            script.isolate(script.a);
            return script.store(script.b, "new").map(_ -> {
                script.isolate(script.c);
                return script.put(script.a, "late", isOld);
            });
        }).filter(CompletableFuture::isDone).map(ScriptedReplicas::isAcknowledged);
    }

    /**
     * One member accepts a write before its deadline, and a later read adopts it. Returns whether the write was
     * reported as not applied (protocol.md R13).
     */
    public static Optional<Boolean> adoptedAfterItsDeadline(long seed) {
        ScriptedReplicas script = new ScriptedReplicas(seed);
        script.delay((to, request) -> request instanceof Request.Accept && to != script.b);
        CompletableFuture<WriteOutcome> write = script.put(script.a, "value", Conditions.NONE);
        script.passDeadlines();
        return script.readWithout(script.a, script.b).filter(read -> read.value().isPresent() && write.isDone())
                .map(_ -> write.join() instanceof NotApplied);
    }

    /**
     * A condition fails because of a record that only one member has accepted. Returns whether the other members still
     * return the version that the condition required (protocol.md R10).
     */
    public static Optional<Boolean> refusedByAStraggler(long seed) {
        ScriptedReplicas script = new ScriptedReplicas(seed);
        return script.store(script.a, "old").flatMap(isOld -> {
            script.delay((to, request) -> request instanceof Request.Accept && to != script.b);
            CompletableFuture<WriteOutcome> straggler = script.put(script.b, "straggler", Conditions.NONE);
            script.isolate(script.c);
            boolean isRefused = script.put(script.a, "refused", isOld).getNow(null) instanceof PreconditionFailed;
            return script.readWithout(script.b, script.c).filter(_ -> isRefused && !straggler.isDone())
                    .map(read -> isOld.hold(read.value().map(Read.Value::version)));
        });
    }

    /** Like {@link #competingWrites}, when the row is evicted from the cache (protocol.md R4). */
    public static Optional<Boolean> promiseOfAnEvictedRow(long seed) {
        ScriptedReplicas script = new ScriptedReplicas(seed);
        return competingWrites(script, () -> script.evict(script.b));
    }

    /** Like {@link #competingWrites}, when the row is corrupted on the disk and then evicted (protocol.md R15). */
    public static Optional<Boolean> promiseOfACorruptRow(long seed) {
        ScriptedReplicas script = new ScriptedReplicas(seed);
        return competingWrites(script, () -> {
            script.b.disk.corrupt('r');
            return script.evict(script.b);
        });
    }

    /**
     * Two gateways replace the same version. Their quorums share only the member b, which has promised both ballots
     * when it loses the row from its memory. The ACCEPT with the lower ballot then arrives first. Returns whether both
     * writes are acknowledged.
     */
    private static Optional<Boolean> competingWrites(ScriptedReplicas script, BooleanSupplier loseRow) {
        return script.store(script.a, "old").flatMap(isOld -> {
            script.delay((to, request) -> request instanceof Request.Accept || to == script.c);
            CompletableFuture<WriteOutcome> lower = script.put(script.a, "lower", isOld);
            script.delay((to, request) -> request instanceof Request.Accept || to == script.a);
            CompletableFuture<WriteOutcome> higher = script.put(script.c, "higher", isOld);
            boolean haveArrived = loseRow.getAsBoolean()
                    && script.deliverAccepts("lower", script.a) && script.deliverAccepts("lower", script.b)
                    && script.deliverAccepts("higher", script.b) && script.deliverAccepts("higher", script.c);
            script.heal();
            script.passDeadlines();
            return haveArrived && lower.isDone() && higher.isDone()
                    ? Optional.of(isAcknowledged(lower) && isAcknowledged(higher))
                    : Optional.empty();
        });
    }

    /**
     * A majority has accepted the next members, so a state transfer may already have listed its rows. Returns whether a
     * write of the sealed epoch is acknowledged (protocol.md C6).
     */
    public static Optional<Boolean> writeAfterTheSeal(long seed) {
        ScriptedReplicas script = new ScriptedReplicas(seed);
        return script.store(script.a, "old").flatMap(_ -> {
            Decree decree = new Decree(new Ballot(0, script.a.context.clock().tick(script.trio.wallTime()), 1),
                    List.of(script.a.member, script.b.member, script.c.member));
            for (ReplicaFixture each : List.of(script.a, script.b)) {
                new ReconfigurationAcceptor(each.context.table()).register(each);
                each.ask(new Request.AcceptReconfiguration(List.of(FIRST_EPOCH), decree));
                if (state(each).replica() != ReplicaState.SEALED) {
                    return Optional.empty();
                }
            }
            CompletableFuture<WriteOutcome> write = script.put(script.c, "new", Conditions.NONE);
            script.passDeadlines();
            return Optional.of(write).filter(CompletableFuture::isDone).map(ScriptedReplicas::isAcknowledged);
        });
    }

    /**
     * The announcement of the first epoch reaches a member after the second epoch has begun. Returns whether the member
     * stops serving the second epoch (protocol.md C8).
     */
    public static Optional<Boolean> lateAnnouncement(long seed) {
        ScriptedReplicas script = new ScriptedReplicas(seed);
        SlotTransition first = new SlotTransition(SLOT, state(script.a).transition());
        script.trio.beginSecondEpoch();
        new ReconfigurationAcceptor(script.a.context.table()).register(script.a);
        return script.a.ask(new Request.AnnounceTransitions(List.of(first))).stream().findFirst()
                .filter(Response.SlotStatuses.class::isInstance).map(_ -> !state(script.a).isActiveIn(2));
    }

    private static SlotState state(ReplicaFixture member) {
        return member.context.table().state(SLOT).orElseThrow();
    }
}
