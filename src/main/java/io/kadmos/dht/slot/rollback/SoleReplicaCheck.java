package io.kadmos.dht.slot.rollback;

import java.time.Duration;

import io.kadmos.dht.id.Contact;
import io.kadmos.dht.record.NodeState;
import io.kadmos.dht.slot.ConfigurationGossip;
import io.kadmos.dht.slot.DiskTrust;
import io.kadmos.dht.slot.SlotContext;
import io.kadmos.dht.storage.NodeMetadata;

/**
 * On startup, checks whether slots that list this node as their only replica have since been reconfigured
 * (protocol.md B5). It asks the first three serving nodes that it meets for newer configurations. The disk is trusted
 * for such slots after one response, after one second without a response, or at once if the disk knows no other node.
 * The wait is limited because a node that really is alone must be able to start. Event loop only.
 */
public final class SoleReplicaCheck {

    /** Longer than it takes to meet a live node, and shorter than a client's timeout. */
    private static final Duration TIMEOUT = Duration.ofSeconds(1);
    /** One response is enough. The other requests make up for lost ones. */
    private static final int MAX_ASKED = 3;

    private final SlotContext context;
    private final NodeMetadata metadata;
    private final ConfigurationGossip gossip;
    private int asked;

    public SoleReplicaCheck(SlotContext context, NodeMetadata metadata, ConfigurationGossip gossip) {
        this.context = context;
        this.metadata = metadata;
        this.gossip = gossip;
    }

    /** Starts the check, which ends with the first response or the timeout. */
    public void start() {
        if (metadata.peers().isEmpty()) {
            trust().trustAsSoleReplica();
        } else {
            context.loop().schedule(TIMEOUT, trust()::trustAsSoleReplica);
        }
    }

    /** Handles a state change of another node, and asks that node if it serves. */
    public void entered(Contact peer, NodeState state) {
        if (state.serves() && asked < MAX_ASKED) {
            asked++;
            gossip.ask(peer, trust()::trustAsSoleReplica);
        }
    }

    private DiskTrust trust() {
        return context.table().trust();
    }
}
