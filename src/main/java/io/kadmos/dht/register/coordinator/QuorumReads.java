package io.kadmos.dht.register.coordinator;

import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.record.TransactionLock;
import io.kadmos.dht.record.Version;
import io.kadmos.dht.register.FailureCause;
import io.kadmos.dht.register.NotApplied.Reason;
import io.kadmos.dht.register.coordinator.read.ReadRun;
import io.kadmos.dht.register.coordinator.round.AsyncSemaphore;
import io.kadmos.dht.register.coordinator.round.Deadline;
import io.kadmos.dht.register.coordinator.round.GatewayContext;
import io.kadmos.dht.register.coordinator.round.Permit;
import io.kadmos.dht.register.coordinator.round.ReplicaValue;
import io.kadmos.dht.register.coordinator.write.IdentityOperation;
import io.kadmos.dht.register.coordinator.write.ProposalRun.Ending;
import io.kadmos.dht.register.coordinator.write.RegisterOperation;
import io.kadmos.dht.register.coordinator.write.RegisterOperation.Result;

/**
 * Runs the linearizable reads of a gateway, a limited number at a time. A read first finds the key's chosen record
 * (protocol.md R8), and then handles the lock of a transaction on it (protocol.md X4). Event loop only.
 */
final class QuorumReads {

    /**
     * Maximum number of reads waiting for first-round responses. A slow read releases its permit. Queueing here is
     * cheaper than queueing at the replicas, where every request would be retransmitted.
     */
    private static final int MAX_ASKING = 32;
    /**
     * A read of replicas that are this far away needs no turn among those. Its requests spend their time on the network
     * and in no queue, and the turns would allow fewer than 6,400 reads per second.
     */
    private static final Duration FAR = Duration.ofMillis(5);
    /** Includes slow reads. Leaves half of the limit on open requests to one node for other work. */
    private static final int MAX_READS = 128;

    private final AsyncSemaphore reads = new AsyncSemaphore(MAX_READS);
    private final AsyncSemaphore asking = new AsyncSemaphore(MAX_ASKING);
    private final Rounds rounds;
    private final Supplier<LockHandler> locks;

    QuorumReads(Rounds rounds, Supplier<LockHandler> locks) {
        this.rounds = rounds;
        this.locks = locks;
    }

    /** Runs an operation in the queue of its key. */
    @FunctionalInterface
    interface Rounds {
        void run(GatewayContext through, Key key, RegisterOperation operation, Deadline deadline,
                Consumer<Ending> done);
    }

    /**
     * One read.
     *
     * @param priority decides whether the read waits for a transaction that it cannot pass, or aborts it at once
     */
    record Request(GatewayContext through, Key key, long priority, Deadline deadline, Consumer<Observation> done) {

        void found(ReplicaValue held) {
            done.accept(new Observation.Seen(held.unlocked()));
        }

        void fail(FailureCause reason) {
            done.accept(new Observation.Failed(through.diagnosis().explain(reason, List.of(key))));
        }
    }

    void read(Request read) {
        findChosen(read, held -> passLock(read, held, null));
    }

    /** Returns the value under a lock, whatever has become of its transaction. */
    void readUnderLock(Request read) {
        findChosen(read, read::found);
    }

    private void findChosen(Request read, Consumer<ReplicaValue> chosen) {
        Consumer<ReadRun.Ending> next = ending -> {
            switch (ending) {
                case ReadRun.Ending.Agreed(var held) -> chosen.accept(held);
                case ReadRun.Ending.Failed(var reason) -> read.fail(reason);
                case ReadRun.Ending.NeedsIdentityRound() -> acceptAgain(read, chosen);
            }
        };
        Permit place = new Permit(reads);
        Permit turn = new Permit(asking);
        Consumer<ReadRun.Ending> end = ending -> {
            turn.release();
            place.end(next, ending);
        };
        Runnable start = () -> new ReadRun(read.through, read.key, read.deadline, turn::release, end).start();
        Runnable refuse = () -> end.accept(new ReadRun.Ending.Failed(Reason.OVERLOADED));
        boolean isFar = read.through.distanceToQuorum(read.key).compareTo(FAR) >= 0;
        place.hold(read.deadline, isFar ? start : () -> turn.hold(read.deadline, start, refuse), refuse);
    }

    private void acceptAgain(Request read, Consumer<ReplicaValue> chosen) {
        rounds.run(read.through, read.key, new IdentityOperation(), read.deadline, ending -> {
            switch (ending) {
                case Ending.Succeeded(Result.Kept(var held), _, _, _) -> chosen.accept(held);
                case Ending.Succeeded _ -> throw new IllegalStateException("a read changed something");
                case Ending.NothingDone(var reason) -> read.fail(reason);
                case Ending.Uncertain() -> read.fail(Reason.TIMED_OUT);
            }
        });
    }

    /**
     * Returns a chosen record, unless the transaction that holds it may already be ordered before this read. The lock
     * of a second transaction was taken during the read, when the value under it was current. A read therefore waits
     * for at most one transaction, unless the value has expired.
     *
     * @param removed the transaction whose lock the read has already seen and removed
     */
    private void passLock(Request read, ReplicaValue held, @Nullable Version removed) {
        TransactionLock lock = held.lock();
        if (lock == null) {
            read.found(held);
            return;
        }
        read.deadline.traceContention();
        Consumer<LockHandler.Ending> next = ending -> {
            switch (ending) {
                case LockHandler.Ending.Undecided() -> read.found(held);
                case LockHandler.Ending.Removed() ->
                    findChosen(read, again -> passLock(read, again, lock.transaction()));
                case LockHandler.Ending.Failed(var reason) -> read.fail(reason);
            }
        };
        if (held.unlocked().isExpiredAt(read.through.trustedTime())) {
            locks.get().remove(read.key, lock, read.priority, read.deadline, next);
        } else if (removed != null && !removed.equals(lock.transaction())) {
            read.found(held);
        } else {
            locks.get().inspect(read.key, lock, read.priority, read.deadline, next);
        }
    }
}
