package io.kadmos.dht.register;

import static io.kadmos.dht.register.coordinator.write.Samples.body;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

import io.kadmos.dht.call.Call;
import io.kadmos.dht.id.Key;
import io.kadmos.dht.record.OpId;
import io.kadmos.dht.record.TransactionKeys;
import io.kadmos.dht.record.Version;
import io.kadmos.dht.register.Mutation.Effect;
import io.kadmos.dht.register.coordinator.RegisterClient;
import io.kadmos.dht.register.coordinator.round.Deadline;
import io.kadmos.dht.register.coordinator.write.ProposalRun;
import io.kadmos.dht.register.coordinator.write.RegisterOperation;
import io.kadmos.dht.register.coordinator.write.ReleaseTransactionLock;
import io.kadmos.dht.register.coordinator.write.TakeTransactionLock;
import io.kadmos.dht.rpc.CallResult;

/**
 * Scripted scenarios for the rounds that skip their PREPARE (protocol.md X13). Each returns whether a guarantee was
 * broken, and is empty if one of its steps did not happen.
 */
public final class PredecessorScenarios {

    private static final Duration STEP = Duration.ofMillis(100);
    private static final Version FIRST = new Version(1, 1);
    private static final Version SECOND = new Version(2, 2);

    private final ScriptedReplicas script;
    private final RegisterClient gateway;
    private long writes;

    private PredecessorScenarios(long seed) {
        this.script = new ScriptedReplicas(seed);
        this.gateway = script.a.gateway();
    }

    /**
     * A commit reaches one member and times out, and its gateway then aborts the transaction at the other two. Returns
     * whether one ballot has two records.
     */
    public static Optional<Boolean> abortAfterACommit(long seed) {
        PredecessorScenarios run = new PredecessorScenarios(seed);
        ScriptedReplicas script = run.script;
        Key record = TransactionKeys.ofRecord(FIRST);
        run.gateway.markUnused(record);
        if (!(run.write(record, new Effect.Put(body("open"), null)).getNow(null) instanceof Written)) {
            return Optional.empty();
        }
        script.delay((to, _) -> to != script.b);
        var _ = run.write(record, new Effect.Put(body("committed"), null));
        script.trio.lostCalls.forEach(call -> call.accept(new CallResult.TimedOut()));
        script.trio.pass(STEP);
        script.isolate(script.b);
        var _ = run.write(record, new Effect.Delete());
        return script.b.held(record).filter(held -> held.body().equals(body("committed")))
                .flatMap(commit -> script.c.held(record).map(other -> other.accepted().equals(commit.accepted())));
    }

    /**
     * Another gateway replaces the lock of this gateway's transaction with its own. Returns whether this gateway then
     * reports the second lock as removed while a quorum has it.
     */
    public static Optional<Boolean> lockReplaced(long seed) {
        PredecessorScenarios run = new PredecessorScenarios(seed);
        RegisterClient other = run.script.b.gateway();
        boolean hasHappened = run.succeeds(run.gateway,
                new TakeTransactionLock(FIRST, 1, TakeTransactionLock.Intent.PUT, false))
                && run.succeeds(other, new ReleaseTransactionLock(FIRST, null))
                && run.succeeds(other, new TakeTransactionLock(SECOND, 2, TakeTransactionLock.Intent.PUT, false))
                && run.succeeds(run.gateway, new ReleaseTransactionLock(SECOND, null));
        return Optional.of(run.script.c).filter(_ -> hasHappened)
                .flatMap(member -> member.held(ThreeReplicaFixture.KEY))
                .map(held -> held.header().lock() != null);
    }

    private CompletableFuture<WriteOutcome> write(Key key, Effect effect) {
        CompletableFuture<WriteOutcome> outcome = new CompletableFuture<>();
        gateway.write(key, new Mutation(OpId.once(++writes), Conditions.NONE, effect), Call.within(STEP),
                outcome::complete);
        script.trio.pass(STEP);
        return outcome;
    }

    private boolean succeeds(RegisterClient through, RegisterOperation round) {
        CompletableFuture<ProposalRun.Ending> ending = new CompletableFuture<>();
        through.runPastLocks(ThreeReplicaFixture.KEY, round, 0,
                Deadline.of(Call.within(STEP), script.trio), ending::complete);
        script.trio.pass(STEP);
        return ending.getNow(null) instanceof ProposalRun.Ending.Succeeded;
    }
}
