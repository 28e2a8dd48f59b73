package io.kadmos.service.policy;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.security.DigestInputStream;
import java.security.MessageDigest;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;

import io.kadmos.dht.record.Body;
import io.kadmos.dht.register.Applied;
import io.kadmos.dht.register.Conditions;
import io.kadmos.dht.register.Mutation;
import io.kadmos.dht.register.NotApplied;
import io.kadmos.dht.register.PreconditionFailed;
import io.kadmos.dht.register.Read;
import io.kadmos.dht.register.WriteOutcome;
import io.kadmos.dht.register.Written;
import io.kadmos.format.Digests;
import io.kadmos.service.api.Content;
import io.kadmos.service.policy.WriteRules.NewBytes;
import io.kadmos.service.policy.WriteRules.Present;
import io.kadmos.service.store.ClientWrite;
import io.kadmos.service.store.KeyOperations;
import io.kadmos.service.store.LargeValues;
import io.kadmos.service.store.ReadThenWrite;
import io.kadmos.service.value.Representation;

/**
 * Stores a value only if its key is absent, which the replicas enforce. The same bytes succeed again without a write,
 * because Maven retries without an idempotency key. Thread-safe.
 */
record WriteOnce(KeyOperations store, LargeValues large, Quotas quotas) {

    /** The second attempt compares the bytes with those of the write that has won the race. */
    private static final int ATTEMPTS = 2;
    private static final NotApplied LOST_RACE = new NotApplied(NotApplied.Reason.OVERLOADED);

    /** Applies a put. */
    WriteOutcome write(Policy policy, WriteRules rules, ClientWrite write) throws IOException {
        MessageDigest digest = Digests.named("SHA-256");
        Put put = switch (write.change()) {
            case ClientWrite.Put(var body) -> new Put(policy, rules, write, body.value().length(),
                    new DigestInputStream(new ByteArrayInputStream(body.value().array()), digest));
            case ClientWrite.Upload(Content(var type, var encoding, long length, var bytes)) -> {
                DigestInputStream sent = new DigestInputStream(bytes, digest);
                yield new Put(policy, rules,
                        write.with(new ClientWrite.Upload(new Content(type, encoding, length, sent))),
                        length, sent);
            }
            case ClientWrite.Apply _, ClientWrite.Delete _ ->
                throw new IllegalArgumentException("the write must be a put");
        };
        Conditions conditions = write.options().conditions();
        // No attempt can have met its bytes in a key that was never written, so a first put needs only this one read.
        if (write.options().idempotencyKey().isPresent()
                && store.findLastWrite(write.requester(), write.key()).version() == null) {
            WriteOutcome outcome = put.create(conditions.andUnchanged(Optional.empty()));
            if (!(outcome instanceof PreconditionFailed(var current) && conditions.hold(current))) {
                return outcome;
            }
        }
        return new ReadThenWrite(store, ATTEMPTS).run(write.requester(), write.key(), conditions,
                found -> found.isPresent() ? put.compare(found.get()) : put::createUnlessRepeated);
    }

    /** One put, whose bytes can be read only once. */
    private final class Put {

        private final Policy policy;
        private final WriteRules rules;
        private final ClientWrite write;
        /** Negative if it is unknown. */
        private final long length;
        private final DigestInputStream sent;
        private boolean isSent;

        Put(Policy policy, WriteRules rules, ClientWrite write, long length, DigestInputStream sent) {
            this.policy = policy;
            this.rules = rules;
            this.write = write;
            this.length = length;
            this.sent = sent;
        }

        WriteOutcome create(Conditions absent) throws IOException {
            if (isSent) {
                return LOST_RACE;
            }
            isSent = true;
            return quotas.write(policy, DecidedWrites.put(rules, write.with(absent), null));
        }

        WriteOutcome createUnlessRepeated(Conditions absent) throws IOException {
            Written earlier = store.idempotency().earlierUnchanged(write);
            if (earlier == null) {
                return create(absent);
            }
            readRest();
            return earlier;
        }

        /** Most clients read the response only after they have sent the whole body. */
        private void readRest() throws IOException {
            sent.transferTo(OutputStream.nullOutputStream());
        }

        ReadThenWrite.Step compare(Read.Value value) throws IOException {
            readRest();
            WriteOutcome earlier = store.idempotency().earlierOutcome(write);
            if (earlier != null) {
                return _ -> earlier;
            }
            if (!write.options().conditions().hold(Optional.of(value.version()))) {
                return unlessRepeated(_ -> new PreconditionFailed(Optional.of(value.version())));
            }
            Present present = new Present(Representation.of(value.body()).marks(), value.version(),
                    hasSentBytes(value.body()) ? NewBytes.SAME : NewBytes.OTHER);
            return switch (rules.decide(DecidedWrites.requestedMarks(write), present)) {
                case WriteRules.Refuse(var problem) -> unlessRepeated(_ -> {
                    throw problem;
                });
                case WriteRules.Unchanged() -> _ -> {
                    store.idempotency().rememberUnchanged(write);
                    return unchanged(value);
                };
                case WriteRules.Rewrite rewrite -> unlessRepeated(unchanged -> rewrite(rewrite, unchanged));
                case WriteRules.Store _ -> throw new IllegalStateException("a write-once value must not be replaced");
            };
        }

        /** An earlier attempt may have met its own bytes, before the key was deleted and created again. */
        private ReadThenWrite.Step unlessRepeated(ReadThenWrite.Step step) {
            Written earlier = store.idempotency().earlierUnchanged(write);
            return earlier == null ? step : _ -> earlier;
        }

        private boolean hasSentBytes(Body stored) throws IOException {
            int storedLength = Representation.of(stored).length();
            if (length >= 0 && length != storedLength) {
                return false;
            }
            MessageDigest present = Digests.named("SHA-256");
            large.read(write.requester(), stored, 0, storedLength, present::update);
            return MessageDigest.isEqual(present.digest(), sent.getMessageDigest().digest());
        }

        /** Only an update can store a manifest again. The digest has been used, so a lost race is final. */
        private WriteOutcome rewrite(WriteRules.Rewrite rewrite, Conditions unchanged) throws IOException {
            WriteOutcome outcome = store.write(write.with(write.options().with(unchanged).with(rewrite.expiry()))
                    .with(new ClientWrite.Apply(present -> new Mutation.Next.Value(
                            Representation.marked(Objects.requireNonNull(present), rewrite.marks()),
                            rewrite.expiry()))));
            return outcome instanceof PreconditionFailed ? LOST_RACE : outcome;
        }
    }

    /** The success of a write that no replica had to store. */
    static Written unchanged(Read.Value value) {
        return Written.unchanged(new Applied(value.version(), false, value.expiresAt(), OptionalLong.empty(), null));
    }
}
