package io.kadmos.dht.register.coordinator.write;

import static io.kadmos.dht.runtime.Invariants.check;

import java.util.LinkedHashMap;
import java.util.Map;

import io.kadmos.dht.message.BodyInclusion;
import io.kadmos.dht.record.StoredRecord;
import io.kadmos.dht.register.coordinator.round.GatewayContext;
import io.kadmos.dht.register.coordinator.write.ProposalRun.Ending;
import io.kadmos.dht.register.coordinator.write.RegisterOperation.Result;

/**
 * The queued keyed writes that a round decides after its own write (protocol.md R29). They stay in the queue until
 * the round has succeeded. If it fails, each of them continues like any write that has sent an ACCEPT. Event loop only.
 */
final class SharedRound {

    private final ProposalRun run;
    private final Shortcuts shortcuts;
    private final Map<Write, Result> results = new LinkedHashMap<>();

    SharedRound(ProposalRun run) {
        this.run = run;
        this.shortcuts = run.shortcuts();
    }

    /** Applies the queued writes in order to the record of the round's own write, and returns the last record. */
    StoredRecord extend(StoredRecord first, Proposal proposal) {
        Promises promises = proposal.promises();
        // On a full disk, a queued value could make the members reject a delete.
        if (proposal.continuesEarlyAccept() || promises.full()) {
            return first;
        }
        int epoch = first.accepted().epoch();
        GatewayContext gateway = run.gateway();
        StoredRecord record = first;
        for (Write write : shortcuts.queuedWrites()) {
            // Updates of a large value are slow, and the gateway does not keep their results between rounds.
            if (record.body().value().length() > BodyInclusion.MEDIUM_BYTES) {
                break;
            }
            if (promises.areChosen(epoch)) {
                write.learnChosen(promises.newest(epoch));
            }
            Decision decision = write.decideAfter(record, gateway.tick(), gateway.trustedTime());
            if (decision instanceof Decision.Propose(var next, var result) && !(result instanceof Result.Chosen)) {
                check(next.accepted().equals(first.accepted()), "the writes of a round share its ballot (R29)");
                record = next;
                results.put(write, result);
            }
        }
        return record;
    }

    /** Ends the queued writes that the successful round has decided, or whose idempotency records it has found. */
    void complete(int durable, int replicas) {
        for (Write write : shortcuts.queuedWrites()) {
            write.recordedResult().ifPresent(result -> results.putIfAbsent(write, result));
        }
        results.forEach(
                (write, result) -> shortcuts.endQueued(write, new Ending.Succeeded(result, durable, replicas, null)));
    }
}
