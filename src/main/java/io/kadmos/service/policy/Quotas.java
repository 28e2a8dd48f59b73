package io.kadmos.service.policy;

import java.io.IOException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.node.Consistency;
import io.kadmos.dht.record.Body;
import io.kadmos.dht.record.PrefixUsage;
import io.kadmos.dht.register.Read;
import io.kadmos.dht.register.WriteOutcome;
import io.kadmos.problem.Problem;
import io.kadmos.problem.Problem.Kind;
import io.kadmos.service.store.KeyOperations;
import io.kadmos.service.store.Write;
import io.kadmos.service.value.Representation;

/**
 * Rejects growth past a quota. It adds this node's writes in progress to the cluster's usage. Writes pass while no node
 * has counted the prefix. Thread-safe.
 */
final class Quotas {

    private final KeyOperations store;
    private final Map<String, AtomicLong> inProgress = new ConcurrentHashMap<>();

    Quotas(KeyOperations store) {
        this.store = store;
    }

    WriteOutcome write(Policy policy, Write write) throws IOException {
        if (policy.quotaBytes() == 0) {
            return store.write(write);
        }
        try (Claim claim = new Claim(policy, write)) {
            return store.write(write.with(switch (write.change()) {
                case Write.Put put -> {
                    claim.raiseTo(put.body().value().length());
                    yield put;
                }
                case Write.Upload(var content) -> {
                    claim.raiseTo(Math.max(0, content.length()));
                    yield CheckedUpload.of(content, content.contentType(), claim::raiseTo);
                }
                case Write.Apply apply -> checked(apply, policy, write.key());
                case Write.Delete delete -> delete;
            }));
        }
    }

    private Write.Apply checked(Write.Apply update, Policy policy, Key key) {
        long used = used(policy);
        return CheckedUpdate.of(update, (present, next) -> {
            require(policy, used, 0, size(key, next) - size(key, present));
            return next;
        });
    }

    /** The bytes of one write in progress. */
    private final class Claim implements AutoCloseable {

        private final Policy policy;
        private final Write write;
        private final AtomicLong all;
        private long claimed;

        Claim(Policy policy, Write write) {
            this.policy = policy;
            this.write = write;
            this.all = inProgress.computeIfAbsent(policy.prefix(), _ -> new AtomicLong());
        }

        /** Reads the value that the write replaces only if the write does not fit beside it. */
        void raiseTo(long length) {
            long bytes = PrefixUsage.bytesOf(write.key(), length);
            if (bytes <= claimed) {
                return;
            }
            long ofOthers = all.addAndGet(bytes - claimed) - bytes;
            claimed = bytes;
            long used = used(policy);
            if (used + ofOthers + bytes > policy.quotaBytes()) {
                try (var found = store.read(write.requester(), write.key(), Consistency.LINEARIZABLE)) {
                    Body present = found.get().map(Read.Value::body).orElse(null);
                    require(policy, used, ofOthers, bytes - size(write.key(), present));
                }
            }
        }

        @Override
        public void close() {
            all.addAndGet(-claimed);
        }
    }

    private long used(Policy policy) {
        return store.usage().prefixes().getOrDefault(policy.prefix(), PrefixUsage.NONE).bytes();
    }

    private static long size(Key key, @Nullable Body value) {
        return value == null ? 0 : PrefixUsage.bytesOf(key, Representation.of(value).length());
    }

    private static void require(Policy policy, long used, long inProgress, long growth) {
        if (growth > 0 && used + inProgress + growth > policy.quotaBytes()) {
            throw new Problem(Kind.QUOTA_EXCEEDED, "the prefix " + policy.prefix() + " uses " + used + " of its "
                    + policy.quotaBytes() + " bytes, and this write needs " + growth + " more"
                    + (inProgress > 0 ? " while other writes need " + inProgress : "")
                    + "; delete keys or raise the quota").with("prefix", policy.prefix()).with("used", used)
                    .with("limit", policy.quotaBytes());
        }
    }
}
