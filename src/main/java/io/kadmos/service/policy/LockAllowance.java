package io.kadmos.service.policy;

import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Gatherers;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.node.Consistency;
import io.kadmos.dht.record.Body;
import io.kadmos.dht.record.Marks;
import io.kadmos.dht.register.Mutation;
import io.kadmos.dht.register.OutcomeUnknown;
import io.kadmos.dht.register.Read;
import io.kadmos.dht.register.Refused;
import io.kadmos.dht.register.WriteOutcome;
import io.kadmos.dht.register.Written;
import io.kadmos.problem.Problem;
import io.kadmos.problem.Problem.Kind;
import io.kadmos.service.api.Requester;
import io.kadmos.service.store.ClientWrite;
import io.kadmos.service.store.KeyOperations;

/**
 * Limits the locks for which a prefix has no space: all locks in a cache, which never evicts them, and those that do
 * not fit into a quota. A full quota must not keep its owner from taking the lock that a cleanup needs. The replicas do
 * not count locks, so each node remembers those that it has granted. Thread-safe.
 */
final class LockAllowance {

    /** For one prefix on one node: about 450 locks of Terraform. */
    private static final long BYTES = 256 << 10;
    private static final int CONCURRENT_READS = 32;

    private final KeyOperations store;
    private final Quotas quotas;
    private final Map<String, Ledger> ledgers = new ConcurrentHashMap<>();

    LockAllowance(KeyOperations store, Quotas quotas) {
        this.store = store;
        this.quotas = quotas;
    }

    /** Applies a LOCK under a cache or a quota. */
    WriteOutcome acquire(Policy policy, ClientWrite write) throws IOException {
        Mutation.Function acquisition = ((ClientWrite.Apply) write.change()).function();
        Body lock = ((Mutation.Next.Value) acquisition.apply(null)).body();
        if (!policy.isCache()) {
            try {
                return quotas.write(policy, write, lock.value().length());
            } catch (Problem problem) {
                if (problem.kind() != Kind.QUOTA_EXCEEDED) {
                    throw problem;
                }
            }
        }
        Ledger ledger = ledgers.computeIfAbsent(policy.prefix(), _ -> new Ledger());
        Grant grant = new Grant(write.key(), Quotas.size(write.key(), lock));
        if (!ledger.tryAdd(grant)) { // a renewal must not wait for the check
            WriteOutcome outcome = withoutGrowth(policy, write, acquisition);
            if (!(outcome instanceof Refused(CheckedUpdate.Violation _)) || grant.bytes > BYTES
                    || !addAfterCheck(ledger, grant, write.requester())) {
                return outcome;
            }
        }
        boolean mayBeNew = true;
        try {
            WriteOutcome outcome = store.write(write);
            mayBeNew = outcome instanceof OutcomeUnknown
                    || (outcome instanceof Written written && written.applied().created());
            return outcome;
        } finally {
            ledger.end(grant, mayBeNew);
        }
    }

    /** A renewal and a request for a lock that another client holds need no space. */
    private WriteOutcome withoutGrowth(Policy policy, ClientWrite write, Mutation.Function acquisition)
            throws IOException {
        long used = quotas.used(policy);
        return store.write(write.with(CheckedUpdate.of(acquisition, (present, next) -> {
            if (present == null) {
                throw exceeded(policy, "this lock does not fit; release locks, or send a smaller body").with("used",
                        used);
            }
            return next;
        })));
    }

    static Problem exceeded(Policy policy, String consequence) {
        return new Problem(Kind.QUOTA_EXCEEDED, "locks may use " + BYTES + " bytes "
                + (policy.isCache() ? "in the cache " : "beyond the quota of ") + policy.prefix() + ", and "
                + consequence)
                .with("prefix", policy.prefix()).with("limit", policy.limitBytes());
    }

    /**
     * Locks also expire, and are released through other nodes, so a full ledger is compared with the store. Requests
     * that have waited for the same check share the next one.
     */
    private boolean addAfterCheck(Ledger ledger, Grant grant, Requester requester) {
        Requester reader = requester.detached(requester.trace());
        long checksBefore = ledger.checks.get();
        synchronized (ledger.checks) {
            if (ledger.tryAdd(grant)) {
                return true;
            }
            if (!ledger.checks.compareAndSet(checksBefore, checksBefore + 1)) {
                return false;
            }
            ledger.granted().stream()
                    .gather(Gatherers.mapConcurrent(CONCURRENT_READS, each -> Optional.of(each)
                            .filter(_ -> !isHeld(each, reader))))
                    .flatMap(Optional::stream).forEach(ledger::remove);
            return ledger.tryAdd(grant);
        }
    }

    private boolean isHeld(Grant grant, Requester reader) {
        try (var found = store.read(reader, grant.key, Consistency.LINEARIZABLE)) {
            return found.get().map(Read.Value::body)
                    .filter(body -> Marks.isLock(body) && Quotas.size(grant.key, body) == grant.bytes).isPresent();
        }
    }

    /** Not a record, because a check must not remove a later grant of the same key. */
    private static final class Grant {

        private final Key key;
        private final long bytes;

        Grant(Key key, long bytes) {
            this.key = key;
            this.bytes = bytes;
        }
    }

    /** The locks of one prefix that this node has granted, or is acquiring. */
    private static final class Ledger {

        /** How many checks have begun; also their lock. */
        private final AtomicLong checks = new AtomicLong();
        private final Map<Key, Grant> granted = new HashMap<>();
        private long bytes;

        synchronized boolean tryAdd(Grant grant) {
            boolean fits = bytes + grant.bytes <= BYTES;
            bytes += fits ? grant.bytes : 0;
            return fits;
        }

        synchronized void end(Grant grant, boolean isGranted) {
            Grant dropped = isGranted ? granted.put(grant.key, grant) : grant;
            bytes -= dropped == null ? 0 : dropped.bytes;
        }

        synchronized List<Grant> granted() {
            return List.copyOf(granted.values());
        }

        synchronized void remove(Grant grant) {
            bytes -= granted.remove(grant.key, grant) ? grant.bytes : 0;
        }
    }
}
