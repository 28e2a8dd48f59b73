package io.kadmos.dht.membership.bootstrap;

import java.util.List;

import io.kadmos.dht.membership.peer.MembershipContext;
import io.kadmos.dht.membership.peer.Peer;
import io.kadmos.dht.record.BootstrapRecord;
import io.kadmos.dht.record.Member;
import io.kadmos.dht.record.NodeState;
import io.kadmos.dht.record.Safeguards;

/**
 * Records which access settings this node must have before it serves keys (protocol.md D6). Peers can add a requirement
 * only while the node is blank, so a serving node never stops because of a peer. Event loop only.
 */
record RequiredSafeguards(MembershipContext context) {

    /** Tokens are remembered permanently. A policies file is required only until the node has had one. */
    void start() {
        Safeguards settings = context.profile().safeguards();
        if (settings.hasAny(Safeguards.TOKENS)) {
            require(required().with(Safeguards.NEEDS_MODE));
        }
        if (settings.hasAny(Safeguards.POLICIES)) {
            require(required().without(Safeguards.NEEDS_POLICIES));
        }
    }

    /** Takes over the requirements of the other members. Must precede the write of the bootstrap record. */
    void join(BootstrapRecord cluster, Member self, List<Peer> peers) {
        List<Safeguards> others = peers.stream()
                .filter(peer -> isOf(cluster, peer) || cluster.members().contains(peer.asMember()))
                .filter(RequiredSafeguards::isPresent).map(peer -> peer.profile().safeguards()).toList();
        if (others.stream().anyMatch(Safeguards::demandsTokens)) {
            require(required().with(Safeguards.NEEDS_MODE));
        }
        // Two initial members without the file must not each take the other's requirement for a file.
        int expected = cluster.members().contains(self) ? cluster.members().size() - 1 : 1;
        if (others.size() >= Math.max(1, expected) && others.stream().allMatch(Safeguards::demandsPolicies)
                && !context.profile().safeguards().hasAny(Safeguards.POLICIES)) {
            require(required().with(Safeguards.NEEDS_POLICIES));
        }
    }

    /** Requires no policies file once another member serves without one, which this node may not have known yet. */
    void met(BootstrapRecord cluster, Peer peer) {
        if (isOf(cluster, peer) && isPresent(peer) && !peer.profile().safeguards().demandsPolicies()) {
            require(required().without(Safeguards.NEEDS_POLICIES));
        }
    }

    private static boolean isOf(BootstrapRecord cluster, Peer peer) {
        return cluster.clusterId().equals(peer.introduction().clusterId());
    }

    private static boolean isPresent(Peer peer) {
        return peer.state() != NodeState.GONE;
    }

    private Safeguards required() {
        return context.metadata().requiredSafeguards();
    }

    private void require(Safeguards next) {
        if (!next.equals(required())) {
            context.metadata().rememberRequiredSafeguards(next);
        }
    }
}
