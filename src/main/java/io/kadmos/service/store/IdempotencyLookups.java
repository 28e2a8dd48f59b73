package io.kadmos.service.store;

import java.io.IOException;
import java.io.OutputStream;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.node.Node;
import io.kadmos.dht.record.OpId;
import io.kadmos.dht.record.Version;
import io.kadmos.dht.register.Applied;
import io.kadmos.dht.register.Conditions;
import io.kadmos.dht.register.NotApplied;
import io.kadmos.dht.register.PreconditionFailed;
import io.kadmos.dht.register.WriteOutcome;
import io.kadmos.dht.register.Written;
import io.kadmos.problem.Outcomes;
import io.kadmos.service.api.WriteOptions;

/** Finds the outcome of an earlier attempt of a write by its idempotency key. Thread-safe; blocks. */
public final class IdempotencyLookups {

    private final KeyOperations store;
    private final Node node;
    private final NodeCalls calls;

    IdempotencyLookups(KeyOperations store, Node node, NodeCalls calls) {
        this.store = store;
        this.node = node;
        this.calls = calls;
    }

    /**
     * The outcome of a write if its idempotency key was already applied, or that is unknown; otherwise null. The lookup
     * stores the key's value again (protocol.md R10), so it must not precede a delete that a full disk has to allow.
     */
    public @Nullable WriteOutcome earlierOutcome(ClientWrite write) {
        if (write.options().idempotencyKey().isEmpty()) {
            return null;
        }
        ClientWrite probe = write.change() instanceof ClientWrite.Apply ? write : write.with(new ClientWrite.Delete());
        WriteOutcome outcome = store.begin(probe.with(Conditions.NEVER)).await();
        return outcome instanceof PreconditionFailed ? null : outcome;
    }

    /**
     * Like {@link #earlierOutcome}, for a write that ends with that outcome. The rest of its upload is then discarded,
     * because most clients read the response only after they have sent the whole body.
     */
    public @Nullable WriteOutcome skipIfRepeated(ClientWrite write) throws IOException {
        WriteOutcome earlier = earlierOutcome(write);
        if (earlier != null && write.change() instanceof ClientWrite.Upload(var content)) {
            content.bytes().transferTo(OutputStream.nullOutputStream());
        }
        return earlier;
    }

    /**
     * Remembers that a write with an idempotency key has succeeded without changing its key, whose write history
     * therefore cannot show it. The record is the tombstone of an internal key: it causes no event, fits on a full
     * disk, and is kept as long as any idempotency record (protocol.md G7).
     *
     * @throws Problem if the record may not have been stored
     */
    public void rememberUnchanged(ClientWrite write) {
        if (write.options().idempotencyKey().isEmpty()) {
            return;
        }
        WriteOutcome outcome = store.writeSmall(new ClientWrite(write.requester(), recordOfUnchanged(write),
                ClientWrite.Kind.DELETE, WriteOptions.NONE, new ClientWrite.Delete()));
        if (!(outcome instanceof Written)) { // the client's key is unchanged, whatever has become of the record
            throw Outcomes.notApplied(outcome instanceof NotApplied(var cause) ? cause : NotApplied.Reason.TIMED_OUT);
        }
    }

    /**
     * The success of a write that {@link #rememberUnchanged} has recorded, or null. Its version is that of the record,
     * and matches no value.
     */
    public @Nullable Written earlierUnchanged(ClientWrite write) {
        Version version = write.options().idempotencyKey().isEmpty()
                ? null
                : store.findLastWrite(write.requester(), recordOfUnchanged(write)).version();
        return version == null
                ? null
                : Written.unchanged(new Applied(version, false, null, OptionalLong.empty(), null, true));
    }

    /** Like {@link #earlierOutcome}, for a write that may also have succeeded without a change. */
    public @Nullable WriteOutcome anyEarlierOutcome(ClientWrite write) {
        WriteOutcome applied = earlierOutcome(write);
        return applied != null ? applied : earlierUnchanged(write);
    }

    /** It is in the slot of the client's key, so that the request depends on no other replicas. */
    private Key recordOfUnchanged(ClientWrite write) {
        OpId op = OperationIds.hash(write.options().idempotencyKey().orElseThrow(),
                write.kind().text() + " UNCHANGED", write.key());
        return calls.await(node.recordBeside(write.key(), op))
                .orElseThrow(() -> Outcomes.notApplied(NotApplied.Reason.NO_CONFIGURATION));
    }
}
