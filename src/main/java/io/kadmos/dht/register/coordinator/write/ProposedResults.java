package io.kadmos.dht.register.coordinator.write;

import java.util.HashMap;
import java.util.Map;
import java.util.OptionalLong;

import io.kadmos.dht.message.BodyInclusion;
import io.kadmos.dht.record.AppliedOp;
import io.kadmos.dht.record.Body;
import io.kadmos.dht.record.Version;
import io.kadmos.dht.register.Applied;

/**
 * The results that the rounds of one write have proposed. An idempotency record has only the version, so a write that
 * finds its own record takes the sum, the expiry and the fencing token from here. Event loop only.
 */
final class ProposedResults {

    private final Map<Version, Applied> results = new HashMap<>();

    /**
     * Remembers the result of a proposal. A put keeps its version in every round. If two rounds give it different
     * tokens, either may be chosen.
     */
    void add(Applied result) {
        Applied earlier = results.get(result.version());
        Body value = result.value();
        results.put(result.version(), new Applied(result.version(), result.created(), result.expiresAt(),
                earlier == null || earlier.fence().equals(result.fence()) ? result.fence() : OptionalLong.empty(),
                value != null && value.value().length() <= BodyInclusion.MEDIUM_BYTES ? value : null));
    }

    /** Forgets the results, because none of them can be chosen any more. */
    void clear() {
        results.clear();
    }

    boolean contains(Version version) {
        return results.containsKey(version);
    }

    /** The result of the write that an idempotency record names, which may be an earlier request of the client. */
    Applied of(AppliedOp recorded) {
        Applied own = results.get(recorded.version());
        return own == null
                ? new Applied(recorded.version(), recorded.created(), null, OptionalLong.empty(), null, true)
                : new Applied(own.version(), recorded.created(), own.expiresAt(), own.fence(), own.value());
    }
}
