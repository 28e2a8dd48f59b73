package io.kadmos.dht.register;

import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;

import io.kadmos.dht.channel.Channel;
import io.kadmos.dht.channel.ChannelCallbacks;
import io.kadmos.dht.channel.ChannelSettings;
import io.kadmos.dht.channel.Credentials;
import io.kadmos.dht.channel.FakeNetwork;
import io.kadmos.dht.channel.Keyring;
import io.kadmos.dht.id.Id;
import io.kadmos.dht.membership.IdleMembership;
import io.kadmos.dht.record.TrustedTime;
import io.kadmos.dht.register.coordinator.LockHandler;
import io.kadmos.dht.register.coordinator.RegisterClient;
import io.kadmos.dht.register.coordinator.round.ClusterSpace;
import io.kadmos.dht.register.coordinator.round.PreferredMembers;
import io.kadmos.dht.register.coordinator.write.EarlyWrites;
import io.kadmos.dht.rpc.AdmittedPeers;
import io.kadmos.dht.rpc.Rpc;
import io.kadmos.dht.slot.ConfigurationGossip;
import io.kadmos.dht.slot.SlotContext;
import io.kadmos.dht.slot.SlotLocator;
import io.kadmos.dht.slot.transfer.LoneReplica;

/** Creates gateways for tests that deliver the gateway's RPCs themselves. */
public final class WiredGateway {

    private WiredGateway() {}

    /** The gateway of a node that measures no round trips and looks up no slots. */
    public static RegisterClient of(SlotContext node, RegisterSettings settings, Predicate<Id> suspected,
            Supplier<TrustedTime> time) {
        return of(node, settings, suspected, time, new EarlyWrites(false), () -> false);
    }

    /** Like the other method, for a gateway that may send early ACCEPTs or throttle writes with a TTL. */
    public static RegisterClient of(SlotContext node, RegisterSettings settings, Predicate<Id> suspected,
            Supplier<TrustedTime> time, EarlyWrites earlyWrites, BooleanSupplier isExpiryBehind) {
        Id self = node.self().node();
        FakeNetwork aside = new FakeNetwork(1);
        Channel idle = new Channel(ChannelSettings.DEFAULT, new Credentials("c", self, Keyring.insecure("c")), aside,
                aside.wire(LoneReplica.OTHER_CONTACT.endpoint()), aside.random(),
                ChannelCallbacks.reportingTo(_ -> {}));
        Rpc rpc = new Rpc(idle, aside, aside.random(), node.clock(), _ -> {}, AdmittedPeers::new);
        SlotLocator locator = new SlotLocator(node, IdleMembership.membership(),
                new ConfigurationGossip(node, List::of, rpc));
        ClusterSpace unknownSpace = new ClusterSpace() {};
        PreferredMembers members = new PreferredMembers(node.self(), node.calls(), rpc,
                new PreferredMembers.Peers(suspected, _ -> false, () -> unknownSpace));
        return new RegisterClient(node, locator, members, settings, new RegisterClient.Environment(time, () -> false,
                earlyWrites, isExpiryBehind, WiredGateway::noLockHandler, _ -> Optional.empty()));
    }

    private static LockHandler noLockHandler() {
        throw new IllegalStateException("this gateway must not meet the lock of a transaction");
    }
}
