package io.kadmos.http.admin;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

import io.kadmos.dht.node.NodeStatus;
import io.kadmos.dht.record.NodeState;
import io.kadmos.dht.record.Safeguards;
import io.kadmos.dht.record.StorageReport;

/** The JSON of {@code GET /cluster/nodes}. */
public record NodesView(List<Node> nodes) {

    private static final List<String> AUDIT_LEVELS = List.of("off", "writes", "all");

    /**
     * A node.
     *
     * @param rttMillis the round-trip time; null for the node itself and before the first measurement
     * @param storage null if the node is silent
     * @param accessFault null if nothing is wrong with the node's access settings, or they are unknown
     * @param auditLevel null if it is unknown
     */
    public record Node(String name, String id, String disk, String address, String state, @Nullable Double rttMillis,
            Instant lastSeen,
            int slots, String version, @JsonProperty("self") boolean isSelf, @Nullable Storage storage,
            @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable String accessFault,
            @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable String auditLevel) {}

    /** The disk space of a node, and the faults of its storage. */
    public record Storage(long usedBytes, long reclaimableBytes, long freeBytes,
            @JsonProperty("full") boolean isFull, int slotsWaitingForSpace, int corruptKeys) {

        static Storage of(StorageReport report) {
            return new Storage(report.usedBytes(), report.reclaimableBytes(), report.freeBytes(), report.isFull(),
                    report.faults().slotsWaitingForSpace(), report.faults().corruptKeys());
        }
    }

    /** The view of a node status. */
    public static NodesView of(NodeStatus status) {
        boolean hasTokens = status.nodes().stream().filter(peer -> peer.state() != NodeState.GONE)
                .anyMatch(peer -> peer.safeguards().hasAny(Safeguards.TOKENS));
        return new NodesView(status.nodes().stream().map(peer -> new Node(peer.name(), peer.id().hex(),
                peer.disk().hex(), peer.endpoint().toString(), ClusterView.word(peer.state()),
                peer.roundTrip().map(NodesView::millis).orElse(null), peer.lastSeen(), peer.slots(), peer.release(),
                peer.isSelf(), peer.storage().map(Storage::of).orElse(null),
                peer.state() == NodeState.GONE ? null : fault(peer.safeguards(), hasTokens),
                peer.safeguards().auditRank().map(AUDIT_LEVELS::get).orElse(null)))
                .toList());
    }

    private static @Nullable String fault(Safeguards node, boolean othersHaveTokens) {
        if (node.lacksAny()) {
            return node.lacksMode() ? "lacks-mode" : "lacks-policies";
        }
        return othersHaveTokens && !node.demandsTokens() ? "admits-anyone" : null;
    }

    /** Milliseconds, to the microsecond. */
    private static Double millis(Duration duration) {
        return TimeUnit.NANOSECONDS.toMicros(duration.toNanos()) / 1000.0;
    }
}
