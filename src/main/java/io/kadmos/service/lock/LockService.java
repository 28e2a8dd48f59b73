package io.kadmos.service.lock;

import java.io.IOException;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.springframework.stereotype.Component;
import tools.jackson.core.JsonToken;

import io.kadmos.access.Action;
import io.kadmos.access.Permission;
import io.kadmos.access.Principal;
import io.kadmos.dht.id.Key;
import io.kadmos.dht.node.Consistency;
import io.kadmos.dht.record.Body;
import io.kadmos.dht.record.Bytes;
import io.kadmos.dht.record.Manifest;
import io.kadmos.dht.record.Marks;
import io.kadmos.dht.record.Version;
import io.kadmos.dht.register.Mutation;
import io.kadmos.dht.register.NotApplied;
import io.kadmos.dht.register.PreconditionFailed;
import io.kadmos.dht.register.Read;
import io.kadmos.dht.register.Refused;
import io.kadmos.dht.register.WriteOutcome;
import io.kadmos.dht.register.Written;
import io.kadmos.problem.Outcomes;
import io.kadmos.problem.Problem;
import io.kadmos.problem.Problem.Kind;
import io.kadmos.service.RepeatedWrites;
import io.kadmos.service.TerraformStates;
import io.kadmos.service.api.KeyAudit;
import io.kadmos.service.api.Requester;
import io.kadmos.service.api.WriteOptions;
import io.kadmos.service.limits.Admission;
import io.kadmos.service.limits.GatewaySettings;
import io.kadmos.service.limits.Reserved;
import io.kadmos.service.policy.PolicyEnforcer;
import io.kadmos.service.store.ClientWrite;
import io.kadmos.service.store.KeyOperations;
import io.kadmos.service.store.LargeValues;
import io.kadmos.service.store.OperationIds;
import io.kadmos.service.store.ReadThenWrite;
import io.kadmos.service.store.Results;
import io.kadmos.service.value.Lease;
import io.kadmos.service.value.LiteralJson;
import io.kadmos.service.value.Representation;

/**
 * Locks as Terraform's HTTP backend uses them. A lock is an ordinary value with the role {@link Marks.Lock}. Acquiring
 * it is one atomic update. Releasing it reads the value, and deletes it if its version is unchanged.
 * Thread-safe; blocks.
 */
@Component
public final class LockService {

    /** The status of a request for a lock that has another holder. */
    public static final int LOCKED = 423;
    /** A release starts again only if the key was written between its read and its delete. */
    private static final int MAX_ATTEMPTS = 16;

    private final KeyOperations store;
    private final PolicyEnforcer policies;
    private final Admission admission;
    private final TerraformStates states;
    private final Results results;
    private final ReadThenWrite releases;
    private final RepeatedWrites repetitions;

    LockService(KeyOperations store, PolicyEnforcer policies, LargeValues large, Admission admission,
            GatewaySettings settings) {
        this.store = store;
        this.policies = policies;
        this.admission = admission;
        this.states = new TerraformStates(store, large);
        this.results = new Results(settings.maxValueBytes());
        this.releases = new ReadThenWrite(store, MAX_ATTEMPTS);
        this.repetitions = new RepeatedWrites(store, large);
    }

    /** The result of a lock request. */
    public sealed interface Result {}

    /** The lock was acquired or released. */
    public record Done(Written written) implements Result {}

    /** There is no lock. */
    public record Absent() implements Result, Refused.Reason {}

    /** The key has another value. */
    public record Held(Body holder) implements Result, Refused.Reason {

        /** Whether a LOCK with this body would only write the lock again. */
        public boolean isBy(Bytes claim) {
            return Marks.isLock(holder) && holder.value().equals(claim);
        }
    }

    /**
     * Creates the lock, or writes it again for its holder, who thereby gets a fencing token after a lost response. The
     * holder keeps the lease that it has.
     */
    private record Acquire(Body holder, Marks marks) implements Mutation.Function {

        @Override
        public Mutation.Next apply(@Nullable Body present) {
            if (present != null && !new Held(present).isBy(holder.value())) {
                return new Mutation.Next.None(new Held(present));
            }
            return new Mutation.Next.Value(Representation.marked(holder,
                    Lease.of(present).map(lease -> marks.asLock(lease.text())).filter(Marks::fits).orElse(marks)));
        }
    }

    /** Reads the key of a lock for a client that may acquire it. The result is {@link Held} or {@link Absent}. */
    public Reserved<Result> inspect(Requester requester, Key key) throws IOException {
        requester.principal().require(Action.UPDATE, key);
        try (var found = store.read(requester, key, Consistency.LINEARIZABLE)) {
            return reserve(requester, found.get().<Result>map(value -> new Held(value.body())).orElseGet(Absent::new));
        }
    }

    /**
     * Whether an acquisition with this idempotency key was applied, or may have been.
     *
     * @throws Problem if the replicas cannot be asked
     */
    public boolean mayBeRetry(Requester requester, Key key, WriteOptions options) {
        WriteOutcome earlier = store.idempotency()
                .earlierOutcome(
                        new ClientWrite(requester.whileAllowed(Action.UPDATE, key), key, ClientWrite.Kind.LOCK, options,
                                new ClientWrite.Delete()));
        if (earlier instanceof NotApplied(var cause)) {
            throw Outcomes.notApplied(cause);
        }
        return earlier != null;
    }

    /** Acquires a lock for the holder that a value identifies. */
    public Reserved<Result> acquire(Requester requester, Key key, Body holder, WriteOptions options)
            throws IOException {
        Marks marks = Marks.parse(holder.contentType()).asLock(null);
        if (!marks.fits()) {
            throw new Problem(Kind.BAD_REQUEST, "the Content-Type of a lock must be shorter than "
                    + (marks.maxMediaTypeLength() + 1) + " bytes");
        }
        return acquire(requester, key, holder, marks, options);
    }

    /** Acquires a lock, which is stored with these marks unless the holder already has a lease. */
    Reserved<Result> acquire(Requester requester, Key key, Body holder, Marks marks, WriteOptions options)
            throws IOException {
        requester.principal().require(Action.UPDATE, key);
        Acquire acquisition = new Acquire(holder, marks);
        WriteOutcome outcome = policies
                .write(new ClientWrite(requester.whileAllowed(Action.UPDATE, key), key, ClientWrite.Kind.LOCK,
                        options, new ClientWrite.Apply(acquisition)));
        if (outcome instanceof Written written) {
            if (written.applied().isReplay() && options.idempotencyKey().isPresent()) {
                requireSameHolder(requester, key, written, holder.value(),
                        leaseOf(options.idempotencyKey().get(), key));
            }
            requester.audit().ended(requester.principal(), "LOCK", key, new KeyAudit.Changed(written.applied()));
        }
        return reserve(requester,
                outcome instanceof Refused(Held held) ? held : new Done(results.written(outcome, true)));
    }

    /** The lease of a new lock. A retry must name the lease of its first attempt, even if that lease has ended. */
    static Lease leaseOf(String idempotencyKey, Key key) {
        return new Lease(OperationIds.hash(idempotencyKey, "LEASE", key).high());
    }

    /** Releases the lock of the holder that a claim identifies, or any lock if the claim is empty. */
    public Reserved<Result> release(Requester requester, Key key, Bytes claim, WriteOptions options)
            throws IOException {
        requester.principal().require(Action.UPDATE, key);
        boolean isForced = claim.length() == 0;
        if (isForced) {
            requireDelete(requester, key, "an UNLOCK without a body is a forced unlock");
        }
        ClientWrite delete = new ClientWrite(requester.whileAllowed(isForced ? Action.DELETE : Action.UPDATE, key), key,
                ClientWrite.Kind.UNLOCK, options, new ClientWrite.Delete());
        WriteOutcome outcome = store.idempotency().earlierUnchanged(delete);
        if (outcome == null) {
            outcome = releases.run(requester, key, options.conditions(), found -> {
                WriteOutcome earlier = found.isPresent() && isReleasable(delete, claim, found.get())
                        ? null
                        : store.idempotency().earlierOutcome(delete);
                if (earlier != null) {
                    return _ -> earlier;
                }
                return isForced ? forcedRelease(delete, found) : releaseByHolder(delete, claim, found);
            });
        }
        if (outcome instanceof Refused(Result refusal)) {
            return reserve(requester, refusal);
        }
        Written written = results.written(outcome, !isForced || options.idempotencyKey().isPresent());
        if (written.hasChanged()) {
            requester.audit().ended(requester.principal(), "UNLOCK", key, new KeyAudit.Changed(written.applied()));
        }
        return reserve(requester, new Done(written));
    }

    /** Whether the request will send its delete, which recognizes a repetition without the disk space of a lookup. */
    private boolean isReleasable(ClientWrite delete, Bytes claim, Read.Value found) throws IOException {
        Body stored = found.body();
        if (claim.length() == 0) {
            return !states.isState(stored, delete.requester());
        }
        return delete.options().conditions().hold(Optional.of(found.version()))
                && (Marks.isLock(stored) || delete.requester().principal().allows(Permission.DELETE, delete.key()))
                && !Manifest.isIn(stored) && isSameHolder(claim, stored.value());
    }

    private ReadThenWrite.Step forcedRelease(ClientWrite delete, Optional<Read.Value> found) throws IOException {
        states.requireNoState(delete.requester(), found);
        return unchanged -> policies.write(delete.with(unchanged));
    }

    private ReadThenWrite.Step releaseByHolder(ClientWrite delete, Bytes claim, Optional<Read.Value> found) {
        Key key = delete.key();
        Optional<Version> version = found.map(Read.Value::version);
        if (!delete.options().conditions().hold(version)) {
            return _ -> new PreconditionFailed(version);
        }
        if (found.isEmpty()) {
            return _ -> {
                store.idempotency().rememberUnchanged(delete);
                return new Refused(new Absent());
            };
        }
        Body stored = found.get().body();
        if (!Marks.isLock(stored)) {
            requireDelete(delete.requester(), key, "the value was not created by LOCK");
        }
        if (Manifest.isIn(stored) || !isSameHolder(claim, stored.value())) {
            return _ -> new Refused(new Held(stored));
        }
        Requester allowed = delete.requester().whileAllowed(Marks.isLock(stored) ? Action.UPDATE : Action.DELETE, key);
        return unchanged -> policies
                .write(new ClientWrite(allowed, key, delete.kind(), delete.options().with(unchanged), delete.change()));
    }

    private Reserved<Result> reserve(Requester requester, Result result) throws IOException {
        if (result instanceof Held(var holder) && states.isState(holder, requester)) {
            throw TerraformStates.visible(Problem.ofStatus(LOCKED, TerraformStates.MISCONFIGURATION));
        }
        return admission.single().hold(result, result instanceof Held(var holder) ? holder.value().length() : 0);
    }

    /**
     * Checks a key before a delete that is meant to release a lock.
     *
     * @throws Problem if it holds a Terraform state
     */
    public void requireNoState(Requester requester, Key key) throws IOException {
        requester.principal().require(Action.DELETE, key);
        states.requireNoState(requester, key);
    }

    /**
     * Checks a repeated LOCK. Renewals change the version of a lock, but its lease still shows which request has
     * acquired it. A PATCH may have changed all of its value but the {@code ID}.
     *
     * @param lease the one that the idempotency key gives a new lock
     * @throws Problem if the first attempt has acquired the lock for another holder
     */
    private void requireSameHolder(Requester requester, Key key, Written written, Bytes sent, Lease lease)
            throws IOException {
        RepeatedWrites.Comparison hasHolder = first -> LiteralJson.isEquivalent(first.value(), sent);
        Body granted = written.applied().value();
        if ((granted != null && !hasHolder.matches(granted)) || repetitions
                .requireFirstValue(requester, key, written, hasHolder)
                .filter(lock -> lease.isOn(lock) && !mayBeSameHolder(sent, lock.value())).isPresent()) {
            throw RepeatedWrites.reused();
        }
    }

    static boolean isSameHolder(Bytes claim, Bytes stored) {
        return claim.equals(stored) || id(claim).filter(id -> id(stored).equals(Optional.of(id))).isPresent();
    }

    /** Like {@link #isSameHolder}, for a retry, whose client may have serialized its JSON again. */
    private static boolean mayBeSameHolder(Bytes claim, Bytes stored) {
        return isSameHolder(claim, stored) || LiteralJson.isEquivalent(claim, stored);
    }

    /** The JSON text of the member {@code ID}, if the value is an object and has a number or text there. */
    private static Optional<Bytes> id(Bytes value) {
        return LiteralJson.rewrite(value, (in, out) -> {
            if (in.isExpectedStartObjectToken()) {
                for (String name = in.nextName(); name != null; name = in.nextName()) {
                    JsonToken token = in.nextToken();
                    if (name.equals("ID")
                            && (token.isNumeric() || (token == JsonToken.VALUE_STRING && in.getStringLength() > 0))) {
                        LiteralJson.copy(in, out);
                    }
                    in.skipChildren();
                }
            }
        }).filter(id -> id.length() > 0);
    }

    private static void requireDelete(Requester requester, Key key, String reason) {
        if (!requester.principal().allows(Permission.DELETE, key)) {
            throw Principal.forbidden(reason + ", so the token must have the delete permission for this key");
        }
    }
}
