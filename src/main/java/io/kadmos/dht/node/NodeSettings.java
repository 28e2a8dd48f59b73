package io.kadmos.dht.node;

import io.kadmos.dht.channel.ChannelSettings;
import io.kadmos.dht.kademlia.KademliaSettings;
import io.kadmos.dht.membership.bootstrap.BootstrapPlan;
import io.kadmos.dht.membership.peer.MembershipSettings;
import io.kadmos.dht.record.NodeProfile;
import io.kadmos.dht.register.RegisterSettings;
import io.kadmos.dht.slot.SlotSettings;

/**
 * The settings of a node, one record for each of its parts.
 *
 * @param inlineBodyBytes the largest value that stays in its row
 */
public record NodeSettings(BootstrapPlan bootstrap, KademliaSettings kademlia, MembershipSettings membership,
        ChannelSettings channel, RegisterSettings registers, SlotSettings slots, NodeProfile profile,
        int inlineBodyBytes) {}
