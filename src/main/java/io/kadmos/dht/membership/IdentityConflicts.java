package io.kadmos.dht.membership;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import io.kadmos.dht.id.Endpoint;
import io.kadmos.dht.membership.peer.Moment;
import io.kadmos.dht.status.DuplicateNode;
import io.kadmos.dht.status.ForeignNode;

/**
 * Identity conflicts that this node has detected, reported by the readiness check: nodes that reject its name, another
 * process that claims to be this node, and another cluster with the same name. Event loop only.
 */
final class IdentityConflicts {

    private static final Logger LOG = LoggerFactory.getLogger(IdentityConflicts.class);
    private static final int MAX_REFUSALS = 16;
    private static final int MAX_FOREIGN_NODES = 256;
    /** How long a conflict is reported after it was last seen. Handshakes are more frequent than this. */
    private static final Duration REMEMBERED_ENCOUNTER = Duration.ofMinutes(2);

    private static final int MAX_DUPLICATES = 256;
    /** A rejected process repeats its handshake every few seconds. It is reported for this long after one. */
    private static final Duration REMEMBERED_DUPLICATE = Duration.ofSeconds(30);

    private final String ownName;
    private final Supplier<Moment> now;
    /** The nodes that rejected this node because its name is taken, with their reasons, oldest first. */
    private final Map<Endpoint, String> refusals = new LinkedHashMap<>();
    /** The nodes that had rejected this node before it joined a cluster. They may belong to another one. */
    private List<Endpoint> earlierRefusers = List.of();
    /** When each node of another cluster was last heard. */
    private final Map<ForeignNode, Moment> foreign = new LinkedHashMap<>();
    /** When each process with the name of a running node was last heard. */
    private final Map<DuplicateNode, Moment> duplicates = new LinkedHashMap<>();
    private @Nullable Encounter otherCluster;
    private @Nullable Encounter competitor;

    IdentityConflicts(String ownName, Supplier<Moment> now) {
        this.ownName = ownName;
        this.now = now;
    }

    /** The latest conflict with another process, identified by its explanation. */
    private record Encounter(String explanation, Moment when) {}

    /** Clears the rejections of this node's name, and returns the nodes that must be asked again. */
    List<Endpoint> recheckRefusals() {
        earlierRefusers = List.copyOf(refusals.keySet());
        refusals.clear();
        return earlierRefusers;
    }

    boolean hasRefusedEarlier(Endpoint node) {
        return earlierRefusers.contains(node);
    }

    /** Records that a node rejected this node because another node has its name. */
    void nameTaken(Endpoint by, String reason) {
        refusals.put(by, reason);
        if (refusals.size() > MAX_REFUSALS) {
            refusals.remove(refusals.keySet().iterator().next());
        }
    }

    /** Records that a node accepted this node, which clears an earlier rejection. */
    void welcomed(Endpoint by) {
        refusals.remove(by);
        foreign.keySet().removeIf(node -> node.endpoint().equals(by));
        duplicates.keySet().removeIf(node -> node.address().equals(by.toString()));
    }

    /** Records contact with another cluster of the same name. Returns the explanation if the node is new. */
    Optional<String> otherCluster(ForeignNode node, String explanation) {
        refusals.remove(node.endpoint());
        otherCluster = new Encounter(explanation, now.get());
        foreign.values().removeIf(heard -> !isRecent(heard));
        boolean isNew = foreign.size() < MAX_FOREIGN_NODES && foreign.put(node, now.get()) == null;
        return isNew ? Optional.of(explanation) : Optional.empty();
    }

    /** The nodes of other clusters that were heard recently. */
    List<ForeignNode> foreignNodes() {
        return foreign.entrySet().stream().filter(each -> isRecent(each.getValue())).map(Map.Entry::getKey).toList();
    }

    /** Records that a process uses the name of a running node, and logs it once. */
    void duplicate(String name, Endpoint where) {
        if (remember(new DuplicateNode(name, where.toString()))) {
            LOG.warn("another process has the name of a running node: name={} address={}", name, where);
        }
    }

    /** Returns whether the process is new. */
    private boolean remember(DuplicateNode node) {
        forgetSilentDuplicates();
        return (duplicates.size() < MAX_DUPLICATES || duplicates.containsKey(node))
                && duplicates.put(node, now.get()) == null;
    }

    /** The processes that have recently used the name of a running node; none if this process is one of them. */
    List<DuplicateNode> duplicateNodes() {
        forgetSilentDuplicates();
        return refusals.isEmpty() ? List.copyOf(duplicates.keySet()) : List.of();
    }

    private void forgetSilentDuplicates() {
        duplicates.values().removeIf(heard -> now.get().since(heard).compareTo(REMEMBERED_DUPLICATE) >= 0);
    }

    /** Records that another process claims to be this node. Returns the explanation if it is new. */
    Optional<String> competitor(Endpoint where) {
        String explanation = "another process claims to be this node, at " + where
                + ": it has the same name, or a copy of this data directory; stop that process";
        var _ = remember(new DuplicateNode(ownName, where.toString()));
        Encounter last = competitor;
        competitor = new Encounter(explanation, now.get());
        return ifChanged(last, explanation);
    }

    /** Why other nodes reject this node. */
    Optional<String> nameTaken() {
        return refusals.values().stream().findFirst();
    }

    /** The explanation of a recent conflict, including what to do about it. */
    Optional<String> recent() {
        return recent(competitor).or(() -> recent(otherCluster));
    }

    private Optional<String> recent(@Nullable Encounter encounter) {
        return Optional.ofNullable(encounter).filter(met -> isRecent(met.when)).map(Encounter::explanation);
    }

    private boolean isRecent(Moment moment) {
        return now.get().since(moment).compareTo(REMEMBERED_ENCOUNTER) < 0;
    }

    private static Optional<String> ifChanged(@Nullable Encounter last, String explanation) {
        return last != null && last.explanation.equals(explanation) ? Optional.empty() : Optional.of(explanation);
    }
}
