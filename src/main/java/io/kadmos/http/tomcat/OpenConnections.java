package io.kadmos.http.tomcat;

import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.util.Map;
import java.util.Map.Entry;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.ObjLongConsumer;

/**
 * The connections that count towards the limits of a port, each with its network: an IPv4 address, or the /64 of an
 * IPv6 address. Counts take constant time, since a node under overload asks for them with every refusal. Callable from
 * any thread.
 */
final class OpenConnections {

    private final Map<SocketChannel, Accepted> accepted = new ConcurrentHashMap<>();
    /** Without networks that have none. */
    private final Map<ByteBuffer, Integer> counts = new ConcurrentHashMap<>();
    /** Counted separately: they belong to no network and are never evicted. */
    private final Set<SocketChannel> eventStreams = ConcurrentHashMap.newKeySet();

    private record Accepted(long sinceNanos, ByteBuffer network) {}

    void add(SocketChannel socket, ByteBuffer network, long nowNanos) {
        counts.merge(network, 1, Integer::sum); // first: another thread may remove the connection at once
        accepted.put(socket, new Accepted(nowNanos, network));
    }

    void remove(SocketChannel socket) {
        Accepted known = accepted.remove(socket);
        if (known != null) {
            counts.computeIfPresent(known.network(), (_, count) -> count == 1 ? null : count - 1);
        }
    }

    void countAsEventStream(SocketChannel socket) {
        eventStreams.add(socket);
        remove(socket);
    }

    /** Removes closed connections. Closing sends no notification, so they count until this is called. */
    void forgetClosed() {
        eventStreams.removeIf(socket -> !socket.isOpen());
        for (SocketChannel socket : accepted.keySet()) {
            if (!socket.isOpen()) {
                remove(socket);
            }
        }
    }

    int count() {
        return accepted.size();
    }

    int countWithEventStreams() {
        return accepted.size() + eventStreams.size();
    }

    int countOf(ByteBuffer network) {
        return counts.getOrDefault(network, 0);
    }

    /** The network that has the most. */
    Optional<ByteBuffer> largest() {
        return counts.entrySet().stream().max(Entry.comparingByValue()).map(Entry::getKey);
    }

    boolean isOf(ByteBuffer network, SocketChannel socket) {
        Accepted known = accepted.get(socket);
        return known != null && known.network().equals(network);
    }

    /** Visits each connection with the time at which it was accepted. */
    void forEach(ObjLongConsumer<SocketChannel> action) {
        accepted.forEach((socket, known) -> action.accept(socket, known.sinceNanos()));
    }
}
