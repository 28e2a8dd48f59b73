package io.kadmos.service.policy;

import java.time.Instant;
import java.util.List;
import java.util.Objects;
import org.springframework.stereotype.Component;

import io.kadmos.access.Action;
import io.kadmos.access.Principal;
import io.kadmos.dht.id.Key;
import io.kadmos.dht.record.KeyRange;
import io.kadmos.dht.record.KeyRanges;
import io.kadmos.dht.record.PrefixUsage;
import io.kadmos.dht.register.ListingDetail;
import io.kadmos.dht.register.RangePage;
import io.kadmos.problem.Problem;
import io.kadmos.service.api.Requester;
import io.kadmos.service.limits.Reserved;
import io.kadmos.service.store.KeyOperations;

/** Reports the facts from which a client can tell the earlier states of keys. Thread-safe; blocks. */
@Component
public record HistoryService(KeyOperations store, PolicyEnforcer policies, HistoryGaps gaps) {

    /**
     * What applies to a whole history.
     *
     * @param bytes its size, as {@code max-size} counts it
     */
    public record Status(List<HistoryGaps.Gap> gaps, long bytes, Instant now) {}

    /**
     * Lists one page of the copies and deletion records below a prefix of a history.
     *
     * @throws Problem unless the principal may read all of them
     */
    public Reserved<RangePage> list(Requester requester, Key folder, KeyRange range, int limit) {
        var _ = historyOf(requester, folder);
        return store.listings().list(requester.whileAllowed(Action.READ, folder), new KeyRanges(List.of(range)), limit,
                ListingDetail.METADATA);
    }

    /** The status of the history that contains a prefix. */
    public Status status(Requester requester, Key folder) {
        Policy.History history = historyOf(requester, folder);
        return new Status(gaps.of(history),
                store.usage().prefixes().getOrDefault(history.prefix(), PrefixUsage.NONE).bytes(), gaps.now());
    }

    private Policy.History historyOf(Requester requester, Key folder) {
        if (!requester.principal().allows(Action.READ, folder)) {
            throw Principal.forbidden("cannot read " + folder.text() + ": the token must have the permission read for"
                    + " all of it");
        }
        Policy policy = policies.policies().of(folder);
        if (policy == null || !policy.isArchive()) {
            throw new Problem(Problem.Kind.BAD_REQUEST, "\"history\" must be a prefix inside a history, such as the"
                    + " header Kadmos-History of a key; see kadmos usage");
        }
        return Objects.requireNonNull(policy.history());
    }

    /** The latest writes of a key, newest first, as far as its record remembers them. */
    public List<KeyWrite> writes(Requester requester, Key key) {
        requester.principal().require(Action.READ, key);
        try (var read = store.readTraced(requester.whileAllowed(Action.READ, key), key)) {
            return KeyWrite.allIn(read.get().history(), read.get().value().isPresent());
        }
    }
}
