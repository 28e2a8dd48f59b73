package io.kadmos.service.lock;

import java.io.IOException;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.springframework.stereotype.Component;

import io.kadmos.access.Action;
import io.kadmos.dht.id.Key;
import io.kadmos.dht.node.Consistency;
import io.kadmos.dht.record.Body;
import io.kadmos.dht.record.Marks;
import io.kadmos.dht.register.Conditions;
import io.kadmos.dht.register.Mutation;
import io.kadmos.dht.register.PreconditionFailed;
import io.kadmos.dht.register.Read;
import io.kadmos.dht.register.Refused;
import io.kadmos.dht.register.WriteOutcome;
import io.kadmos.dht.register.Written;
import io.kadmos.problem.Outcomes;
import io.kadmos.problem.Problem;
import io.kadmos.problem.Problem.Kind;
import io.kadmos.service.AuditedOperation;
import io.kadmos.service.ClusterService;
import io.kadmos.service.api.Requester;
import io.kadmos.service.api.WriteOptions;
import io.kadmos.service.limits.GatewaySettings;
import io.kadmos.service.limits.Reserved;
import io.kadmos.service.store.ClientWrite;
import io.kadmos.service.store.KeyOperations;
import io.kadmos.service.store.ReadThenWrite;
import io.kadmos.service.store.Results;
import io.kadmos.service.value.Lease;
import io.kadmos.service.value.LiteralJson;

/**
 * Locks with a {@link Lease}. Their renewal and release are safe to retry, and fail once the lock has been lost.
 * Thread-safe; blocks.
 */
@Component
public final class LeaseService {

    /** A request starts again only if the lock was written between its read and its own write. */
    private static final int MAX_ATTEMPTS = 16;

    private final LockService locks;
    private final KeyOperations store;
    private final Results results;
    private final ReadThenWrite checkedWrites;
    private final ClusterService cluster;
    private final RandomGenerator random = new SecureRandom();

    LeaseService(LockService locks, KeyOperations store, ClusterService cluster, GatewaySettings settings) {
        this.locks = locks;
        this.store = store;
        this.results = new Results(settings.maxValueBytes());
        this.cluster = cluster;
        this.checkedWrites = new ReadThenWrite(store, MAX_ATTEMPTS);
    }

    /** The result of an acquisition, and the lease that the client has if the result is a success. */
    public record Acquisition(Reserved<LockService.Result> result, Lease lease) {}

    /** Writes a lock again. It takes no further space, so neither a policy nor a full disk can end a lease. */
    private record Renew(Lease lease) implements Mutation.Function, Refused.Reason {

        @Override
        public Mutation.Next apply(@Nullable Body present) {
            return present != null && lease.isOn(present)
                    ? new Mutation.Next.Value(present)
                    : new Mutation.Next.None(this);
        }

        @Override
        public boolean needsFreeSpace() {
            return false;
        }
    }

    /** Acquires a lock with a new lease, unless the holder already has the lock with a lease. */
    public Acquisition acquire(Requester requester, Key key, Body holder, WriteOptions options) throws IOException {
        Lease offered = options.idempotencyKey().map(given -> LockService.leaseOf(given, key))
                .orElseGet(() -> new Lease(random.nextLong()));
        Marks marks = Marks.parse(holder.contentType()).asLock(offered.text());
        if (!marks.fits()) {
            throw new Problem(Kind.BAD_REQUEST, "the Content-Type of a lock with a lease must be at most "
                    + marks.maxMediaTypeLength() + " bytes");
        }
        Reserved<LockService.Result> result = locks.acquire(requester, key, holder, marks, options);
        if (!(result.get() instanceof LockService.Done(var written)) || written.applied().created()) {
            return new Acquisition(result, offered);
        }
        Optional<Lease> granted = written.applied().value() != null
                ? Lease.of(written.applied().value())
                : leaseOfHolder(requester, key, holder);
        return new Acquisition(result, granted.orElse(offered));
    }

    /** Finds the lease after a write whose value has already been replaced, as by a repetition of the request. */
    private Optional<Lease> leaseOfHolder(Requester requester, Key key, Body holder) {
        try (var found = store.read(requester, key, Consistency.LINEARIZABLE)) {
            return found.get().map(Read.Value::body)
                    .filter(body -> LiteralJson.isEquivalent(body.value(), holder.value())).flatMap(Lease::of);
        } catch (Problem problem) { // the lock has been written, so the failure must not say "not applied"
            throw new Problem(Kind.OUTCOME_UNKNOWN, "the lock was acquired, but its lease could not be read ("
                    + problem.getMessage() + "); repeat the request").with("retryable", true);
        }
    }

    /**
     * Sets a new TTL.
     *
     * @throws Problem if the lease has ended
     */
    public Written renew(Requester requester, Key key, Lease lease, Duration timeToLive, Conditions conditions)
            throws IOException {
        return new AuditedOperation(requester, Action.UPDATE, key, "LOCK").write(() -> {
            Requester holder = requester.whileAllowed(Action.UPDATE, key);
            boolean isAfterPause = holder.isAbandoned().getAsBoolean();
            ClientWrite renewal = new ClientWrite(isAfterPause ? holder.until(() -> false) : holder, key,
                    ClientWrite.Kind.RENEW, new WriteOptions(conditions, Optional.empty(), timeToLive),
                    new ClientWrite.Apply(new Renew(lease)));
            WriteOutcome outcome = isAfterPause ? extend(renewal, lease, timeToLive) : store.write(renewal);
            if (outcome instanceof Refused) {
                throw lost();
            }
            return results.written(outcome, true);
        });
    }

    /**
     * Applies a renewal that its client may have abandoned, unless it would move the expiry back. The TTL starts with
     * the write, so a further pause after the comparison only makes the new expiry later.
     */
    private WriteOutcome extend(ClientWrite renewal, Lease lease, Duration timeToLive) throws IOException {
        return checkedWrites.run(renewal.requester(), renewal.key(), renewal.options().conditions(), found -> {
            Instant expiry = found.filter(value -> lease.isOn(value.body())).orElseThrow(LeaseService::lost)
                    .expiresAt();
            if (expiry == null || cluster.time().plus(timeToLive).isBefore(expiry)) {
                throw Outcomes.afterPause();
            }
            return unchanged -> store.write(renewal.with(unchanged));
        });
    }

    /**
     * Deletes the lock.
     *
     * @throws Problem if the lease has ended in any other way than by such a release
     */
    public Written release(Requester requester, Key key, Lease lease, Conditions conditions) throws IOException {
        return new AuditedOperation(requester, Action.UPDATE, key, "UNLOCK").write(() -> {
            ClientWrite delete = new ClientWrite(requester.whileAllowed(Action.UPDATE, key), key,
                    ClientWrite.Kind.RELEASE,
                    new WriteOptions(conditions, Optional.of(lease.text()), null), new ClientWrite.Delete());
            // The end of the lease takes precedence over the client's conditions, so each read evaluates both.
            return results.written(checkedWrites.run(delete.requester(), key, Conditions.NONE,
                    found -> release(delete, found.filter(value -> lease.isOn(value.body())))), true);
        });
    }

    /**
     * The lease serves as the idempotency key. The delete is sent even if the lease has ended or a condition is false,
     * because only a write recognizes a retry.
     */
    private ReadThenWrite.Step release(ClientWrite delete, Optional<Read.Value> held) {
        if (held.isPresent() && delete.options().conditions().hold(held.map(Read.Value::version))) {
            return unchanged -> store.write(delete.with(unchanged));
        }
        return _ -> {
            WriteOutcome outcome = store.write(delete.with(Conditions.NEVER));
            if (outcome instanceof PreconditionFailed failed) {
                throw held.isEmpty() ? lost() : Outcomes.preconditionFailed(failed);
            }
            return outcome;
        };
    }

    private static Problem lost() {
        return new Problem(Kind.LOCK_LOST, "the lock is no longer held with this lease, and another client may have"
                + " held it since; stop the work that it protects");
    }
}
