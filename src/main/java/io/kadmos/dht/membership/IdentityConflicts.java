package io.kadmos.dht.membership;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

import io.kadmos.dht.id.Endpoint;
import io.kadmos.dht.membership.peer.Moment;

/**
 * What was met that speaks against this node, for its readiness: who refuses its name, which other process claims to be
 * it, and which other cluster has its cluster's name. Event loop only.
 */
final class IdentityConflicts {

    private static final int MAX_REFUSALS = 16;
    /** How long an encounter is reported after the last one; nodes greet more often than this. */
    private static final Duration REMEMBERED_ENCOUNTER = Duration.ofMinutes(2);

    private final Supplier<Moment> now;
    /** Which nodes refused this one because its name is taken, and why; the oldest refusal comes first. */
    private final Map<Endpoint, String> refusals = new LinkedHashMap<>();
    private @Nullable Encounter otherCluster;
    private @Nullable Encounter rival;

    IdentityConflicts(Supplier<Moment> now) {
        this.now = now;
    }

    /** The last meeting with another process, which is told apart by the explanation. */
    private record Encounter(String explanation, Moment when) {}

    /** A node refused this one, because another one bears its name. */
    void nameTaken(Endpoint by, String reason) {
        refusals.put(by, reason);
        if (refusals.size() > MAX_REFUSALS) {
            refusals.remove(refusals.keySet().iterator().next());
        }
    }

    /** A node that may have refused this one takes it for what it is. */
    void welcomed(Endpoint by) {
        refusals.remove(by);
    }

    /** A node of another cluster with the same name was met. Returns the explanation if it is news. */
    Optional<String> otherCluster(String explanation) {
        Encounter last = otherCluster;
        otherCluster = new Encounter(explanation, now.get());
        return news(last, explanation);
    }

    /** Another process claims to be this node. Returns the explanation if it is news. */
    Optional<String> rival(Endpoint where) {
        String explanation = "another process claims to be this node, at " + where
                + ": it has the same name, or a copy of this data directory; stop it";
        Encounter last = rival;
        rival = new Encounter(explanation, now.get());
        return news(last, explanation);
    }

    /** Why other nodes refuse this one. */
    Optional<String> nameTaken() {
        return refusals.values().stream().findFirst();
    }

    /** What was met lately, and what to do about it. */
    Optional<String> lately() {
        return lately(rival).or(() -> lately(otherCluster));
    }

    private Optional<String> lately(@Nullable Encounter encounter) {
        return Optional.ofNullable(encounter)
                .filter(met -> now.get().since(met.when).compareTo(REMEMBERED_ENCOUNTER) < 0)
                .map(Encounter::explanation);
    }

    private static Optional<String> news(@Nullable Encounter last, String explanation) {
        return last != null && last.explanation.equals(explanation) ? Optional.empty() : Optional.of(explanation);
    }
}
