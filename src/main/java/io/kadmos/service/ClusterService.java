package io.kadmos.service;

import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.springframework.stereotype.Component;

import io.kadmos.dht.call.Call;
import io.kadmos.dht.id.Id;
import io.kadmos.dht.id.Key;
import io.kadmos.dht.node.LookupReport;
import io.kadmos.dht.node.Node;
import io.kadmos.dht.node.NodeStatus;
import io.kadmos.dht.node.NodeStatus.Peer;
import io.kadmos.dht.node.Placement;
import io.kadmos.dht.node.ReadReport;
import io.kadmos.dht.node.Readiness;
import io.kadmos.dht.record.NodeState;
import io.kadmos.dht.record.RecoveryOrder;
import io.kadmos.dht.record.RecoveryOutcome;
import io.kadmos.dht.record.Slot;
import io.kadmos.dht.register.ClusterUsage;
import io.kadmos.dht.register.ListOutcome;
import io.kadmos.dht.register.NotApplied;
import io.kadmos.dht.register.ReadOutcome;
import io.kadmos.dht.status.DrainStatus;
import io.kadmos.dht.status.ReplicationStatus;
import io.kadmos.dht.status.RoutingReport;
import io.kadmos.dht.status.SlotActivity;
import io.kadmos.problem.Outcomes;
import io.kadmos.problem.Problem;
import io.kadmos.problem.Problem.Kind;
import io.kadmos.service.api.Requester;
import io.kadmos.service.limits.CachedReading;
import io.kadmos.service.store.NodeCalls;

/** Inspects and administers the cluster. Each method throws a {@link Problem} after the deadline. Thread-safe. */
@Component
public final class ClusterService {

    /** Longer than it takes to suspect a node that has just died. */
    private static final Duration RESTORE_TIMEOUT = Duration.ofSeconds(8);
    private static final Duration MAX_RECOVERY = Duration.ofSeconds(50);

    private final Node node;
    private final NodeCalls calls;
    private final Call call;
    private final CachedReading<NodeStatus> recent;

    ClusterService(Node node, NodeCalls calls) {
        this.node = node;
        this.calls = calls;
        this.call = calls.of(Requester.NODE);
        this.recent = new CachedReading<>(node::status, System::nanoTime, Duration.ofMillis(250),
                Duration.ofSeconds(5));
    }

    public ListOutcome list(Slot slot, @Nullable Key after) {
        return calls.await(node.list(slot, after, call));
    }

    /**
     * The time by which the node expires keys.
     *
     * @throws Problem if the node's clock is not trusted
     */
    public Instant time() {
        return calls.await(node.time()).instant()
                .orElseThrow(() -> Outcomes.notApplied(NotApplied.Reason.CLOCK_SKEW));
    }

    /** Discards the corrupt copies of a key on an operator's request. */
    public ReadOutcome discardCorruptCopies(Key key) {
        return calls.await(node.discardCorruptCopies(key, call));
    }

    public ClusterUsage usage() {
        return calls.await(node.usage());
    }

    public NodeStatus status() {
        return calls.await(node.status());
    }

    /** A status for polling. Computing one scans all slots on the event loop, which slows down every write. */
    public NodeStatus recentStatus() {
        return recent.latest().orElseThrow(() -> Outcomes.notApplied(NotApplied.Reason.OVERLOADED));
    }

    /** False during a rolling upgrade, also while a node of the previous release is down, and if that is unknown. */
    public boolean hasNoNodeOfPreviousRelease() {
        return recent.latest().filter(status -> status.nodes().stream()
                .noneMatch(peer -> peer.state() != NodeState.GONE && peer.release().startsWith("0.13."))).isPresent();
    }

    /** Whether this node has probably bootstrapped by mistake, and so lacks the keys of its former cluster. */
    public boolean isOfOtherCluster() {
        return calls.await(node.readiness()).reason() == Readiness.Reason.OTHER_CLUSTER;
    }

    /** Those of the nodes that respond within the deadline. Sends a request that every version understands. */
    public Set<Id> responding(List<Id> nodes) {
        Map<Id, CompletableFuture<Boolean>> probes = new HashMap<>();
        nodes.forEach(id -> probes.put(id, node.routingTable(id, call).thenApply(Optional::isPresent)));
        return nodes.stream().filter(id -> calls.await(Objects.requireNonNull(probes.get(id)), call))
                .collect(Collectors.toSet());
    }

    /** Continues a replication check, or starts one if the ID is null. */
    public ReplicationStatus checkReplication(@Nullable Id check) {
        return calls.await(calls.admitted(() -> node.checkReplication(check, call)), call);
    }

    public RoutingReport routingTable() {
        return calls.await(node.routingTable());
    }

    /**
     * The routing table of another node.
     *
     * @throws Problem if that node is unknown or does not respond
     */
    public RoutingReport routingTable(Id other) {
        return calls.await(node.routingTable(other, call))
                .orElseThrow(() -> new Problem(Kind.NODE_NOT_FOUND, "node " + other + " is unknown to this node or does"
                        + " not respond; see /cluster/nodes"));
    }

    /**
     * Runs a recovery, with a timeout that suffices if every node responds. After the timeout this method throws a
     * {@link Problem}, and the recovery continues in the node.
     */
    public RecoveryOutcome recover(RecoveryOrder order) {
        return calls.await(node.recover(order), MAX_RECOVERY, () -> new Problem(Kind.RECOVERY_REFUSED,
                "the recovery is still running after " + MAX_RECOVERY.toSeconds() + " seconds; repeat the"
                        + " request later"));
    }

    /** Raises the fencing tokens of the cluster for a restore. Returns whether all live nodes confirmed it in time. */
    public boolean announceRestore() {
        return calls.await(node.announceRestore(RESTORE_TIMEOUT), Call.within(RESTORE_TIMEOUT));
    }

    public Placement placement(Key key) {
        return calls.await(node.placement(key, call))
                .orElseThrow(() -> Outcomes.notApplied(NotApplied.Reason.NOT_JOINED));
    }

    /**
     * Runs a lookup.
     *
     * @throws Problem if too many lookups are under way
     */
    public LookupReport lookup(Id target) {
        LookupReport report = calls.await(calls.admitted(() -> node.lookup(target)));
        if (report.end() == LookupReport.End.OVERLOAD) {
            throw NodeCalls.overloaded();
        }
        return report;
    }

    public ReadReport explain(Key key) {
        return calls.await(calls.admitted(() -> node.explain(key, call)));
    }

    public DrainStatus drain() {
        return calls.await(node.drain());
    }

    public DrainStatus drainStatus() {
        return calls.await(node.drainStatus());
    }

    /**
     * Checks whether a node can stop now. Failure detection needs several seconds to notice a dead node, so a node
     * counts as available only if it responds to a request during the check.
     *
     * @param isLeaving whether the node with a given name is about to stop, although it still responds
     * @throws Problem if the name is unknown, or if this node does not respond
     */
    public StopCheck checkStop(String name, Predicate<String> isLeaving) {
        Set<Id> responding = responding(status().nodes().stream()
                .filter(node -> node.state().serves()).map(Peer::id).toList());
        NodeStatus status = status();
        List<Peer> nodes = status.nodes();
        Peer target = nodes.stream().filter(node -> node.name().equals(name)).findFirst()
                .orElseThrow(() -> new Problem(Kind.NODE_NOT_FOUND,
                        "\"node\" must be the name of a node in /cluster/nodes"));
        List<SlotActivity> slots = calls.await(node.slotActivity(responding, call), call);
        return StopCheck.of(target, nodes, slots, status.replicationFactor(),
                node -> responding.contains(node.id()) && !isLeaving.test(node.name()))
                .beside(status.duplicateNodes());
    }
}
