package io.kadmos.dht.membership.bootstrap;

import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

import io.kadmos.dht.id.Id;
import io.kadmos.dht.membership.peer.LocalNode;
import io.kadmos.dht.message.Request.ProposeBootstrap;
import io.kadmos.dht.record.DiskId;

/**
 * An initial member's side of the bootstrap: which proposals and offers this node follows. Only the coordinator may
 * bootstrap (protocol.md F1), and only with its latest disk.
 *
 * <p>
 * The coordinator may lose its disk after creating a bootstrap record on it. A member that has reported blank to the
 * new disk must not adopt that record (protocol.md F5), but a message from the lost disk may still arrive. So this node
 * switches to another disk only after it has asked the coordinator, and the coordinator has named that disk
 * (protocol.md F6). Pure.
 */
final class BootstrapMember {

    /** Number of superseded disks remembered. A coordinator rarely loses that many before the bootstrap ends. */
    static final int MAX_SUPERSEDED = 64;

    private final LocalNode self;
    private final BootstrapPlan plan;

    /** The coordinator's superseded disks, oldest first. This node never follows them again. */
    private final Deque<DiskId> superseded = new ArrayDeque<>();

    private @Nullable DiskId coordinator;
    /** The disk that the coordinator named in its latest response. */
    private @Nullable DiskId successor;

    /**
     * @param coordinator the coordinator's disk that this node followed when it stopped
     */
    BootstrapMember(LocalNode self, BootstrapPlan plan, Optional<DiskId> coordinator) {
        this.self = self;
        this.plan = plan;
        this.coordinator = coordinator.orElse(null);
    }

    /** The coordinator's ID, which is the smallest ID of an initial member; empty without initial members. */
    static Optional<Id> coordinator(LocalNode self, BootstrapPlan plan) {
        return plan.initialMembers().stream().map(self::idOf).min(Comparator.naturalOrder());
    }

    /** Why this node rejects the proposal; empty if it has no objection. */
    Optional<String> objection(ProposeBootstrap proposal, Id proposer) {
        if (!plan.initialMembers().contains(self.nodeName())) {
            return Optional.of("is not listed in its own initial members " + plan.initialMembers());
        }
        if (!isSamePlan(proposal)) {
            return Optional.of("is configured with initial members " + plan.initialMembers() + ", replication factor "
                    + plan.replicationFactor() + ", slot bits " + plan.slots().bits() + ", not "
                    + proposal.initialMembers() + ", " + proposal.replicationFactor() + ", " + proposal.slotBits());
        }
        if (!coordinator(self, plan).equals(Optional.of(proposer))) {
            return Optional.of("rejects the proposal: the coordinator must be the initial member with the smallest ID");
        }
        return superseded.contains(proposal.coordinator())
                ? Optional.of("knows a newer disk of the bootstrap coordinator")
                : Optional.empty();
    }

    private boolean isSamePlan(ProposeBootstrap proposal) {
        return proposal.initialMembers().equals(plan.initialMembers())
                && proposal.replicationFactor() == plan.replicationFactor()
                && proposal.slotBits() == plan.slots().bits();
    }

    /** Whether this node follows this disk or may do so now. If not, it must ask the coordinator for its disk. */
    boolean mayFollow(DiskId disk) {
        return coordinator == null || disk.equals(coordinator) || disk.equals(successor);
    }

    /**
     * Records the disk that the coordinator named. The caller sends a new request only after the previous one has
     * completed or timed out, so each response names the same disk as the previous one, or a later disk.
     */
    void reported(DiskId present) {
        successor = present;
    }

    /** Follows this disk of the coordinator from now on. */
    void follow(DiskId disk) {
        if (coordinator != null && !coordinator.equals(disk)) {
            superseded.addLast(coordinator);
        }
        if (superseded.size() > MAX_SUPERSEDED) {
            superseded.removeFirst();
        }
        coordinator = disk;
    }

    /** Whether this node follows this disk of the coordinator. */
    boolean follows(DiskId disk) {
        return disk.equals(coordinator);
    }
}
