package io.kadmos.config.node;

import java.net.Inet4Address;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

import io.kadmos.config.settings.KadmosSettings;
import io.kadmos.config.settings.Setting;
import io.kadmos.config.settings.SettingException;
import io.kadmos.dht.id.Endpoint;

/**
 * The address that the node binds and the endpoint that it advertises to other nodes. The wildcard {@code 0.0.0.0}
 * means all local addresses. It becomes the dual-stack wildcard {@code ::} if the machine has no reachable IPv4 address
 * or advertises an IPv6 address.
 */
public record Addresses(InetAddress bind, Endpoint advertised) {

    private static final InetAddress WILDCARD_OF_6 = InetAddress.ofLiteral("::");

    public static Addresses of(KadmosSettings.Peer peer) {
        return of(peer, ofThisMachine());
    }

    /** Chooses the addresses for a machine that has the given addresses, in interface order. */
    public static Addresses of(KadmosSettings.Peer peer, List<InetAddress> machine) {
        List<InetAddress> reachable = machine.stream()
                .filter(each -> !each.isLoopbackAddress() && !each.isLinkLocalAddress()).toList();
        InetAddress configured = resolve("kadmos.peer.bind-host", peer.bindHost()).getFirst();
        InetAddress bind = isWildcardOf4(configured) && !reachable.isEmpty()
                && reachable.stream().noneMatch(Inet4Address.class::isInstance) ? WILDCARD_OF_6 : configured;
        InetAddress advertised = peer.advertisedHost() == null
                ? reachable(bind, reachable)
                : chosen(resolve("kadmos.peer.advertised-host", peer.advertisedHost()), bind);
        return new Addresses(isWildcardOf4(bind) && advertised instanceof Inet6Address ? WILDCARD_OF_6 : bind,
                Endpoint.of(advertised.getAddress(), peer.port()));
    }

    /** Returns the first address in the family of the bind address, or else the first address. */
    static InetAddress chosen(List<InetAddress> addresses, InetAddress bind) {
        return addresses.stream().filter(each -> each.getAddress().length == bind.getAddress().length).findFirst()
                .orElse(addresses.getFirst());
    }

    /** Whether a host is an IP address literal. */
    static boolean isNumeric(String host) {
        try {
            InetAddress.ofLiteral(host);
            return true;
        } catch (IllegalArgumentException e) {
            return false;
        }
    }

    /** The host name of this machine, for a node without a configured name. */
    static String hostName() {
        try {
            return InetAddress.getLocalHost().getHostName();
        } catch (UnknownHostException e) {
            throw new SettingException("kadmos.node.name must be set, because the host name cannot be resolved");
        }
    }

    private static List<InetAddress> resolve(String key, String host) {
        try {
            return List.of(InetAddress.getAllByName(host));
        } catch (UnknownHostException e) {
            throw Setting.refusal(key, host, "an IP address or a resolvable host name");
        }
    }

    /**
     * Returns the bind address or, for a wildcard, the first reachable address of its family; :: accepts both families.
     */
    private static InetAddress reachable(InetAddress bind, List<InetAddress> reachable) {
        if (!bind.isAnyLocalAddress()) {
            return bind;
        }
        int family = bind.getAddress().length;
        return reachable.stream().filter(each -> each.getAddress().length == family).findFirst()
                .or(() -> bind instanceof Inet6Address ? reachable.stream().findFirst() : Optional.empty())
                .orElseGet(InetAddress::getLoopbackAddress);
    }

    private static List<InetAddress> ofThisMachine() {
        try {
            return NetworkInterface.networkInterfaces().sorted(Comparator.comparingInt(NetworkInterface::getIndex))
                    .flatMap(NetworkInterface::inetAddresses).toList();
        } catch (SocketException e) {
            return List.of();
        }
    }

    private static boolean isWildcardOf4(InetAddress address) {
        return address instanceof Inet4Address && address.isAnyLocalAddress();
    }
}
