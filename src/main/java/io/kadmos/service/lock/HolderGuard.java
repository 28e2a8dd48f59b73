package io.kadmos.service.lock;

import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.springframework.stereotype.Component;
import tools.jackson.databind.json.JsonMapper;

import io.kadmos.access.Action;
import io.kadmos.dht.id.Key;
import io.kadmos.dht.node.Consistency;
import io.kadmos.dht.record.Bytes;
import io.kadmos.dht.record.Version;
import io.kadmos.dht.register.Conditions;
import io.kadmos.dht.register.LastWrite;
import io.kadmos.dht.register.NotApplied;
import io.kadmos.dht.register.Read;
import io.kadmos.dht.register.Written;
import io.kadmos.problem.Outcomes;
import io.kadmos.problem.Problem;
import io.kadmos.problem.Problem.Kind;
import io.kadmos.service.api.Requester;
import io.kadmos.service.api.WriteOptions;
import io.kadmos.service.store.KeyOperations;

/**
 * Runs the writes that name a lock and the ID of its holder, as those of Terraform do. Such a write requires the
 * version that its key had before the lock was checked, so it cannot replace the value of a later holder, however long
 * it takes. If the key was absent, the write requires the key's {@link LastWrite}, so it cannot undo a delete either.
 * Thread-safe; blocks.
 */
@Component
public record HolderGuard(KeyOperations store) {

    /** Concurrent updates of one holder keep changing the version that the others require. */
    private static final int MAX_ATTEMPTS = 64;

    /** The lock that a write must hold. */
    public record Claim(Key lock, String holderId) {}

    /** A write of the service, which throws a failed condition as a {@link Problem}. */
    @FunctionalInterface
    public interface Guarded {
        Written write(WriteOptions options) throws IOException;
    }

    /**
     * Runs a write whose body can be read only once.
     *
     * @throws Problem if the lock is not held with that ID
     */
    public Written once(Requester requester, Key key, WriteOptions options, Claim claim, Guarded write)
            throws IOException {
        WriteOptions unchanged = check(requester, key, options, claim);
        return unchanged == null ? asRetry(options, write) : write.write(unchanged);
    }

    /** Like {@link #once}, but starts again if only another write of the key came between. */
    public Written repeating(Requester requester, Key key, WriteOptions options, Claim claim, Guarded write)
            throws IOException {
        for (int attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
            WriteOptions unchanged = check(requester, key, options, claim);
            if (unchanged == null) {
                return asRetry(options, write);
            }
            try {
                return write.write(unchanged);
            } catch (Problem problem) {
                if (problem.kind() != Kind.PRECONDITION_FAILED || unchanged.conditions().equals(Conditions.NEVER)) {
                    throw problem;
                }
            }
        }
        throw Outcomes.notApplied(NotApplied.Reason.OVERLOADED);
    }

    /** The options that require the key to be unchanged; null if the lock is not held. */
    private @Nullable WriteOptions check(Requester requester, Key key, WriteOptions options, Claim claim) {
        requester.principal().require(Action.READ, claim.lock);
        Optional<Version> version;
        try (var before = store.read(requester, key, Consistency.LINEARIZABLE)) {
            version = before.get().map(Read.Value::version);
        }
        WriteOptions unchanged = options.with(options.conditions().andUnchanged(version));
        if (version.isPresent()) {
            return isHeld(requester, claim) ? unchanged : null;
        }
        // A second check before the commit lets a holder finish an upload that has outlasted the tombstones.
        return lastWriteIfHeld(requester, key, claim)
                .map(first -> unchanged.withLastWrite(() -> lastWriteIfHeld(requester, key, claim).orElse(first)))
                .orElse(null);
    }

    /** Reads the key before the lock, so that the result precedes every write of a later holder. */
    private Optional<LastWrite> lastWriteIfHeld(Requester requester, Key key, Claim claim) {
        LastWrite last = store.findLastWrite(requester, key);
        return isHeld(requester, claim) ? Optional.of(last) : Optional.empty();
    }

    private boolean isHeld(Requester requester, Claim claim) {
        Bytes holder = Bytes.wrap(JsonMapper.shared().writeValueAsBytes(Map.of("ID", claim.holderId)));
        try (var held = store.read(requester, claim.lock, Consistency.LINEARIZABLE)) {
            return held.get().filter(value -> LockService.isSameHolder(holder, value.body().value())).isPresent();
        }
    }

    /** An earlier attempt may have been applied while the lock was held, and only a write recognizes that. */
    private static Written asRetry(WriteOptions options, Guarded write) throws IOException {
        try {
            if (options.idempotencyKey().isPresent()) {
                return write.write(options.with(Conditions.NEVER));
            }
        } catch (Problem problem) {
            if (problem.kind() != Kind.PRECONDITION_FAILED) {
                throw problem;
            }
        }
        throw new Problem(Kind.PRECONDITION_FAILED, "the lock in \"lockKey\" must be held with this \"ID\"; it was"
                + " released, its body is not JSON with that \"ID\", or \"lockKey\" is not the key of lock_address");
    }
}
