package io.kadmos.service.policy;

import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.node.Consistency;
import io.kadmos.dht.record.Body;
import io.kadmos.dht.record.PrefixUsage;
import io.kadmos.dht.register.NotApplied;
import io.kadmos.dht.register.Read;
import io.kadmos.dht.register.WriteOutcome;
import io.kadmos.problem.Outcomes;
import io.kadmos.problem.Problem;
import io.kadmos.problem.Problem.Kind;
import io.kadmos.service.store.ClientWrite;
import io.kadmos.service.store.KeyOperations;
import io.kadmos.service.store.NodeCalls;
import io.kadmos.service.value.Representation;

/**
 * Rejects growth past a quota. A write claims its bytes from just before its commit until the usage includes them. Only
 * the usage can refuse a write: one that does not fit beside the claims of others waits for those, which may still
 * fail. Writes pass while no node has counted the prefix. Thread-safe.
 */
final class Quotas {

    /** A claim lasts for one commit. */
    private static final Duration MAX_WAIT = Duration.ofSeconds(10);
    /** A move stores its copy before it deletes its source, and must work in a full quota. */
    private static final int QUOTAS_FOR_MOVES = 2;

    private final KeyOperations store;
    private final Map<String, Claims> claims = new ConcurrentHashMap<>();

    Quotas(KeyOperations store) {
        this.store = store;
    }

    /** The repetition of a write that has succeeded reports that success, also if it would no longer fit. */
    WriteOutcome write(Policy policy, ClientWrite write) throws IOException {
        if (policy.quotaBytes() == 0) {
            return store.write(write);
        }
        try {
            return writeIfItFits(policy, write);
        } catch (Problem problem) {
            WriteOutcome earlier = problem.kind() == Kind.QUOTA_EXCEEDED
                    ? store.idempotency().skipIfRepeated(write)
                    : null;
            if (earlier == null) {
                throw problem;
            }
            return earlier;
        }
    }

    private WriteOutcome writeIfItFits(Policy policy, ClientWrite write) throws IOException {
        return switch (write.change()) {
            case ClientWrite.Put(var body) -> write(policy, write, body.value().length());
            case ClientWrite.Upload(var content) -> {
                try (Claim claim = claimOf(policy, write)) {
                    CheckedUpload.Check check = (length, isComplete) -> claim.check(growth(write, length), isComplete);
                    check.accept(Math.max(0, content.length()), false);
                    yield store.write(write.with(CheckedUpload.of(content, check)));
                }
            }
            case ClientWrite.Apply(var update) -> {
                long used = used(policy);
                yield store.write(write.with(CheckedUpdate.of(update, (present, next) -> {
                    long growth = size(write.key(), next.body()) - size(write.key(), present);
                    require(policy, used, growth, policy.quotaBytes());
                    return next;
                })));
            }
            case ClientWrite.Delete _ -> store.write(write);
        };
    }

    /** Applies a write of one record. It waits for capacity first, because other writes may wait for its claim. */
    WriteOutcome write(Policy policy, ClientWrite write, long length) throws IOException {
        try (var admitted = store.admit(write); Claim claim = claimOf(policy, write)) {
            claim.check(growth(admitted.get(), length), true);
            return store.write(admitted.get());
        }
    }

    /**
     * Claims the growth of a prefix, and returns the action that ends the claim.
     *
     * @throws Problem if it does not fit
     */
    Runnable claim(Policy policy, long growth) {
        Claim claim = new Claim(policy, policy.quotaBytes());
        if (growth > 0) {
            claim.check((_, _) -> growth, true);
        }
        return claim::close;
    }

    private Claim claimOf(Policy policy, ClientWrite write) {
        Key source = write.options().movedFrom();
        boolean isMoveWithin = source != null && source.text().startsWith(policy.prefix());
        return new Claim(policy, policy.quotaBytes() * (isMoveWithin ? QUOTAS_FOR_MOVES : 1));
    }

    /** The replaced value is read only if the new value does not fit beside it, or has had to wait. */
    private Growth growth(ClientWrite write, long length) {
        long bytes = PrefixUsage.bytesOf(write.key(), length);
        return (free, hasWaited) -> bytes <= free && !hasWaited ? bytes : bytes - replacedBytes(write);
    }

    private long replacedBytes(ClientWrite write) {
        try (var found = store.read(write.requester(), write.key(), Consistency.LINEARIZABLE)) {
            return size(write.key(), found.get().map(Read.Value::body).orElse(null));
        }
    }

    /** The most that a write adds to the usage of its prefix. */
    @FunctionalInterface
    private interface Growth {

        long bytes(long free, boolean hasWaited);
    }

    /** The claims on one prefix. Both sums only grow, so that a claim that ends during a check still counts. */
    private static final class Claims {

        private long begun;
        private long ended;

        synchronized long ended() {
            return ended;
        }

        /** Claims bytes if they fit beside all claims that had not ended earlier. Otherwise waits until one ends. */
        synchronized boolean tryBegin(long bytes, long free, long endedEarlier, long deadlineNanos)
                throws InterruptedException {
            if (begun - endedEarlier + bytes <= free) {
                begun += bytes;
                return true;
            }
            while (ended == endedEarlier && deadlineNanos - System.nanoTime() > 0) {
                TimeUnit.NANOSECONDS.timedWait(this, deadlineNanos - System.nanoTime());
            }
            return false;
        }

        synchronized void end(long bytes) {
            ended += bytes;
            notifyAll();
        }
    }

    /** The bytes of one write or transaction. */
    private final class Claim implements AutoCloseable {

        private final Policy policy;
        private final long limit;
        private final Claims all;
        private long claimed;

        Claim(Policy policy, long limit) {
            this.policy = policy;
            this.limit = limit;
            this.all = claims.computeIfAbsent(policy.prefix(), _ -> new Claims());
        }

        /**
         * Checks the growth so far, and claims it if the value is complete.
         *
         * @throws Problem if it does not fit
         */
        void check(Growth growth, boolean isComplete) {
            long deadlineNanos = System.nanoTime() + MAX_WAIT.toNanos();
            for (boolean hasWaited = false; claimed == 0; hasWaited = true) {
                long ended = all.ended();
                long used = used(policy);
                long bytes = growth.bytes(limit - used, hasWaited);
                require(policy, used, bytes, limit);
                if (!isComplete || bytes <= 0) {
                    return;
                }
                claimed = tryClaim(bytes, limit - used, ended, deadlineNanos) ? bytes : 0;
            }
        }

        /**
         * Returns false after another claim has ended.
         *
         * @throws Problem at the deadline
         */
        private boolean tryClaim(long bytes, long free, long ended, long deadlineNanos) {
            try {
                if (all.tryBegin(bytes, free, ended, deadlineNanos)) {
                    return true;
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw Outcomes.notApplied(NotApplied.Reason.CLOSED);
            }
            if (deadlineNanos - System.nanoTime() <= 0) {
                throw NodeCalls.overloaded().withDetail("other writes in progress may need the rest of the quota of "
                        + policy.prefix());
            }
            return false;
        }

        @Override
        public void close() {
            all.end(claimed);
        }
    }

    long used(Policy policy) {
        return store.usage().prefixes().getOrDefault(policy.prefix(), PrefixUsage.NONE).bytes();
    }

    static long size(Key key, @Nullable Body value) {
        return value == null ? 0 : PrefixUsage.bytesOf(key, Representation.of(value).length());
    }

    private static void require(Policy policy, long used, long growth, long limit) {
        if (growth > 0 && used + growth > limit) {
            throw new Problem(Kind.QUOTA_EXCEEDED, "the prefix " + policy.prefix() + " uses " + used + " of its "
                    + policy.quotaBytes() + " bytes, and this write needs " + growth + " more; delete keys or raise"
                    + " the quota").with("prefix", policy.prefix()).with("used", used)
                    .with("limit", policy.quotaBytes());
        }
    }
}
