package io.kadmos.dht.node;

import java.util.Optional;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import io.kadmos.dht.event.NodeEvent;
import io.kadmos.dht.id.Id;
import io.kadmos.dht.membership.Membership;
import io.kadmos.dht.membership.peer.LocalNode;
import io.kadmos.dht.record.BootstrapRecord;
import io.kadmos.dht.record.Member;
import io.kadmos.dht.record.NodeState;
import io.kadmos.dht.slot.SlotTable;
import io.kadmos.dht.storage.MonitoredDisk;
import io.kadmos.dht.storage.PeerWriteWatermarks;
import io.kadmos.dht.text.Counts;

/**
 * Tracks whether this node is an active member: from the moment it has the bootstrap record until it drains or other
 * nodes reject its disk (protocol.md F8, B1, B6, B8). Event loop only.
 */
final class Participation {

    private static final Logger LOG = LoggerFactory.getLogger(Participation.class);

    private final LocalNode self;
    private final Membership membership;
    private final SlotTable table;
    private final Consumer<NodeEvent> events;
    /** Whether this node reports itself as inactive because its disk is unhealthy. */
    private boolean isAbsent;

    Participation(LocalNode self, Membership membership, SlotTable table, Consumer<NodeEvent> events) {
        this.self = self;
        this.membership = membership;
        this.table = table;
        this.events = events;
    }

    /** Adopts the durable bootstrap record, and makes the node active unless it is already draining. */
    void bootstrapped(BootstrapRecord bootstrapRecord) {
        table.adopt(bootstrapRecord);
        if (membership.introduction().state() == NodeState.JOINING) {
            enter(NodeState.ACTIVE, Readiness.Reason.READY);
        }
        LOG.info("serving cluster={} id={} slots={} of {}", self.clusterName(), bootstrapRecord.clusterId(),
                table.served().size(), bootstrapRecord.slots().count());
    }

    /** Logs that another cluster has the same name. This node keeps running, and an operator must act. */
    void conflict(String explanation) {
        LOG.error("{}", explanation);
    }

    /** Stops serving, because a member has seen a later state of this disk, or reports it as force-removed. */
    void rolledBack(Member by, long edits) {
        events.accept(new NodeEvent.DiskRolledBack());
        enter(NodeState.JOINING, Readiness.Reason.ROLLED_BACK);
        String cause = edits == PeerWriteWatermarks.FORCE_REMOVED
                ? "node " + name(by.node()) + " reports that an operator force-removed this disk"
                : "node " + name(by.node()) + " has seen " + Counts.of(edits, "write")
                        + " to this disk, more than the disk holds:"
                        + " a snapshot of the disk or of the virtual machine was restored, or the log was truncated";
        LOG.error("{} ({})", ReadinessRule.ROLLED_BACK.message(), cause);
    }

    /**
     * Changes the node's state after the disk has stalled, has had persistent read errors, or has recovered. While the
     * disk is unhealthy, this node reports itself as inactive, so other nodes prefer responsive members and eventually
     * replace it (protocol.md C9).
     */
    void diskIs(MonitoredDisk.Health health) {
        NodeState state = membership.introduction().state();
        Optional<Readiness> trouble = ReadinessRule.disk(health);
        if (trouble.isPresent()) {
            LOG.error("{}", trouble.get().message());
            if (state == NodeState.ACTIVE) {
                isAbsent = true;
                enter(NodeState.JOINING, trouble.get().reason());
            }
            return;
        }
        LOG.warn("disk is responding again");
        if (isAbsent && state == NodeState.JOINING && !table.trust().isContradicted()) {
            enter(NodeState.ACTIVE, Readiness.Reason.READY);
        }
        isAbsent = false;
    }

    /** Stops serving, because another live process has this node's disk, or a copy of it. */
    void contested(String competitor) {
        table.trust().contested(competitor);
        enter(NodeState.JOINING, Readiness.Reason.DUPLICATE_DISK);
        LOG.error("{}", ReadinessRule.duplicateDisk(competitor).message());
    }

    private void enter(NodeState state, Readiness.Reason reason) {
        membership.enter(state);
        events.accept(new NodeEvent.StateEntered(state, reason.code()));
    }

    private String name(Id node) {
        return membership.nameOf(node).orElseGet(node::shortHex);
    }
}
