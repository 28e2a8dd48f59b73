package io.kadmos.service.policy;

import java.time.Duration;
import java.time.Instant;
import java.util.Objects;

import io.kadmos.format.Json;

/**
 * The time for which the history of a prefix has been in force (protocol.md P6). Immutable.
 *
 * @param archive the prefix of the copies
 * @param since when the history was turned on; if {@code isOlder}, when the cluster began to record that
 * @param raisedAt when {@code keep} was last raised; the epoch if it never was
 * @param shorterKeep for how long the copies from before that time are kept, at least
 */
record HistoryPeriod(String prefix, String archive, Instant since, boolean isOlder, Duration keep, Instant raisedAt,
        Duration shorterKeep) {

    static HistoryPeriod begun(Policy policy, Instant since, boolean isOlder) {
        Policy.History history = Objects.requireNonNull(policy.history());
        return new HistoryPeriod(policy.prefix(), history.prefix(), since, isOlder, history.keep(), Instant.EPOCH,
                history.keep());
    }

    static HistoryPeriod of(Json stored) {
        return new HistoryPeriod(stored.text("prefix"), stored.text("archive"), Instant.parse(stored.text("since")),
                stored.isTrue("isOlder"), Duration.parse(stored.text("keep")), Instant.parse(stored.text("raisedAt")),
                Duration.parse(stored.text("shorterKeep")));
    }

    Json toJson() {
        return new Json().put("prefix", prefix).put("archive", archive).put("since", since.toString())
                .put("isOlder", isOlder).put("keep", keep.toString()).put("raisedAt", raisedAt.toString())
                .put("shorterKeep", shorterKeep.toString());
    }

    boolean isOf(Policy policy) {
        return prefix.equals(policy.prefix()) && archive.equals(Objects.requireNonNull(policy.history()).prefix());
    }

    /** This period after {@code keep} has been set. */
    HistoryPeriod keeping(Duration next, Instant now) {
        boolean isRaised = next.compareTo(keep) > 0;
        boolean hasShorter = raisedAt.isAfter(now.minus(next)) && shorterKeep.compareTo(keep) < 0;
        return new HistoryPeriod(prefix, archive, since, isOlder, next, isRaised ? now : raisedAt,
                isRaised && !hasShorter ? keep : shorterKeep);
    }

    /** The time before which copies may have expired sooner than the present {@code keep} says. */
    Instant expiredUntil(Instant now) {
        Instant expired = now.minus(shorterKeep);
        return expired.isBefore(raisedAt) ? expired : raisedAt;
    }
}
