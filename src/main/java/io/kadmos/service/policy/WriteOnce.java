package io.kadmos.service.policy;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.security.DigestInputStream;
import java.security.MessageDigest;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

import io.kadmos.dht.node.Consistency;
import io.kadmos.dht.record.Marks;
import io.kadmos.dht.register.Applied;
import io.kadmos.dht.register.Conditions;
import io.kadmos.dht.register.NotApplied;
import io.kadmos.dht.register.PreconditionFailed;
import io.kadmos.dht.register.Read;
import io.kadmos.dht.register.WriteOutcome;
import io.kadmos.dht.register.Written;
import io.kadmos.problem.Problem;
import io.kadmos.problem.Problem.Kind;
import io.kadmos.service.api.Content;
import io.kadmos.service.store.KeyOperations;
import io.kadmos.service.store.LargeValues;
import io.kadmos.service.store.OperationIds;
import io.kadmos.service.store.Write;
import io.kadmos.service.value.Representation;
import io.kadmos.service.value.Update;

/**
 * Stores a value only if its key is absent, which the replicas enforce. The same bytes succeed again without a write,
 * because Maven retries without an idempotency key. Thread-safe.
 */
record WriteOnce(KeyOperations store, LargeValues large, Quotas quotas) {

    WriteOutcome write(Policy policy, Write write) throws IOException {
        MessageDigest sent = OperationIds.sha256();
        return switch (write.change()) {
            case Write.Put(var body) -> put(policy, write, body.value().length(),
                    new DigestInputStream(new ByteArrayInputStream(body.value().array()), sent));
            case Write.Upload(Content(var type, var encoding, long length, var bytes)) -> {
                DigestInputStream digested = new DigestInputStream(bytes, sent);
                yield put(policy, write.with(new Write.Upload(new Content(type, encoding, length, digested))), length,
                        digested);
            }
            case Write.Apply _ -> throw violation(policy, "its keys cannot be updated or locked");
            case Write.Delete _ -> store.write(write);
        };
    }

    private WriteOutcome put(Policy policy, Write write, long length, DigestInputStream sent) throws IOException {
        WriteOutcome outcome = compare(policy, write, length, sent);
        if (outcome != null) {
            return outcome;
        }
        Conditions conditions = write.options().conditions();
        outcome = quotas.write(policy, write.with(conditions.andUnchanged(Optional.empty())));
        return outcome instanceof PreconditionFailed(var current) && conditions.hold(current)
                ? Objects.requireNonNullElse(compare(policy, write, length, sent),
                        new NotApplied(NotApplied.Reason.OVERLOADED))
                : outcome;
    }

    /** The outcome of the write if the key has a value, and otherwise null. */
    private @Nullable WriteOutcome compare(Policy policy, Write write, long length, DigestInputStream sent)
            throws IOException {
        try (var found = store.read(write.requester(), write.key(), Consistency.LINEARIZABLE)) {
            Read.Value value = found.get().orElse(null);
            if (value == null) {
                return null;
            }
            // Most clients read the response only after they have sent the whole body.
            sent.transferTo(OutputStream.nullOutputStream());
            WriteOutcome earlier = store.earlierOutcome(write);
            if (earlier != null) {
                return earlier;
            }
            if (!write.options().conditions().hold(Optional.of(value.version()))) {
                return new PreconditionFailed(Optional.of(value.version()));
            }
            int stored = Representation.of(value.body()).length();
            if ((length < 0 || length == stored) && !Marks.isLock(value.body())) {
                MessageDigest present = OperationIds.sha256();
                large.read(write.requester(), value.body(), 0, stored, present::update);
                if (MessageDigest.isEqual(present.digest(), sent.getMessageDigest().digest())) {
                    return keep(write, value);
                }
            }
            throw violation(policy, "this key already has other content; use another key")
                    .with("etag", value.version().text());
        }
    }

    /** A value that has the right bytes is written again only to remove the expiry that a cache gave it. */
    private WriteOutcome keep(Write write, Read.Value value) throws IOException {
        if (!Representation.of(value.body()).marks().hasCacheExpiry()) {
            return unchanged(value);
        }
        WriteOutcome outcome = store.write(write.with(Conditions.NONE.andUnchanged(Optional.of(value.version())))
                .with(new Write.Apply(new FormerCacheUpdate(new Update.Touch(), null), false)));
        return outcome instanceof PreconditionFailed ? new NotApplied(NotApplied.Reason.OVERLOADED) : outcome;
    }

    /** The success of a write that no replica had to store. */
    static Written unchanged(Read.Value value) {
        return new Written(new Applied(value.version(), false, value.expiresAt(), OptionalLong.empty(), null), 0, 0);
    }

    static Problem violation(Policy policy, String consequence) {
        return new Problem(Kind.WRITE_ONCE, "the prefix " + policy.prefix() + " is write-once, and " + consequence)
                .with("prefix", policy.prefix());
    }
}
