package io.kadmos.dht.register.coordinator.write;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

import io.kadmos.dht.quorum.Parallel;
import io.kadmos.dht.record.AppliedOp;
import io.kadmos.dht.record.Ballot;
import io.kadmos.dht.record.OpId;
import io.kadmos.dht.record.TrustedTime;
import io.kadmos.dht.record.WriteHistory;
import io.kadmos.dht.register.FailureCause;
import io.kadmos.dht.register.coordinator.write.IdempotencyRecords.Resolution;

/**
 * The middle phase of a round (protocol.md R29). In one round trip, it looks up the idempotency records of the round's
 * writes, and stores those of the entries that the writes will evict. Event loop only.
 */
final class RecordExchange {

    private final IdempotencyRecords records;
    private final Promises promises;
    private final Ballot ballot;
    private final TrustedTime now;
    private final List<RegisterOperation> operations = new ArrayList<>();
    /** How many writes will probably be applied. Of several conditional ones, usually only the first is. */
    private int applied = 1;
    private @Nullable FailureCause failure;

    RecordExchange(ProposalRun run, Promises promises, Ballot ballot) {
        this.records = run.idempotencyRecords();
        this.promises = promises;
        this.ballot = ballot;
        this.now = run.gateway().trustedTime();
        operations.add(run.operation());
        for (Write queued : run.shortcuts().queuedWrites()) {
            if (queued.isConditional()) {
                operations.add(queued);
            } else if (applied < WriteHistory.REMEMBERED) {
                applied++;
                operations.add(queued);
            }
        }
    }

    /**
     * Runs the phase, and passes its results to the operations.
     *
     * @param knownChosen the entries to store if the promises do not show that their record is chosen
     * @param done receives the reason if a lookup or a store has failed
     */
    void start(List<AppliedOp> knownChosen, Consumer<Optional<FailureCause>> done) {
        WriteHistory history = promises.newest(ballot.epoch()).history(ballot.epoch());
        List<AppliedOp> stored = Stream.concat(knownChosen.stream(), evictedEntries()).distinct().toList();
        List<Consumer<Runnable>> tasks = new ArrayList<>();
        for (RegisterOperation operation : operations) {
            OpId op = operation.lookupFor(history, now);
            if (op != null) {
                tasks.add(ended -> lookUp(operation, op, ended));
            }
        }
        stored.forEach(entry -> tasks.add(ended -> records.write(entry, result -> endTask(result, ended))));
        Parallel.forEach(tasks, tasks.size(), Consumer::accept, () -> {
            if (failure == null) {
                operations.forEach(operation -> operation.learn(known -> known.withWritten(stored)));
            }
            done.accept(Optional.ofNullable(failure));
        });
    }

    /**
     * The entries whose idempotency records this phase stores. If one record was not stored ahead, the next ones are
     * probably missing too (protocol.md R30).
     */
    private Stream<AppliedOp> evictedEntries() {
        return chosenEntries(promises, ballot.epoch()).reversed().stream()
                .limit(records.isAnyMissing() ? WriteHistory.REMEMBERED : applied)
                .filter(entry -> entry.op().isKeyed() && IdempotencyRecords.isRecent(entry, now));
    }

    /**
     * The entries of the newest record if it is chosen, and none otherwise. The record of a write that is never chosen
     * would report a false success to its retry.
     */
    private static List<AppliedOp> chosenEntries(Promises promises, int epoch) {
        return promises.areChosen(epoch) ? promises.newest(epoch).history(epoch).newest() : List.of();
    }

    private void lookUp(RegisterOperation operation, OpId op, Runnable ended) {
        records.find(op, result -> {
            if (result instanceof Resolution.Known(var held)) {
                operation.learn(known -> known.read(op, held, ballot));
            }
            endTask(result, ended);
        });
    }

    private void endTask(Resolution result, Runnable ended) {
        if (result instanceof Resolution.Missing(var reason)) {
            failure = reason;
        }
        ended.run();
    }
}
