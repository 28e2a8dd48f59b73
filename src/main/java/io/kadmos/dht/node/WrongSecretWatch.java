package io.kadmos.dht.node;

import java.time.Duration;
import java.util.Map;
import org.jspecify.annotations.Nullable;

import io.kadmos.dht.channel.LruMap;
import io.kadmos.dht.channel.WrongKey;
import io.kadmos.dht.id.Endpoint;
import io.kadmos.dht.runtime.EventLoop;

/**
 * Tells whether a node with another secret speaks to this one, so that the readiness of an isolated node can name that
 * reason. A single datagram proves nothing, since anyone can send anything. A node shows by several datagrams that it
 * is one: they come from one address, under one key and sender instance, and their packet numbers rise. Event loop
 * only.
 */
final class WrongSecretWatch {

    /** As many as a node sends to a silent seed in one greeting, less one that is lost. */
    static final int TELLING_PACKETS = 3;
    /** How many sources are watched, the ones heard last; more than a cluster has nodes with a wrong secret. */
    static final int MAX_SOURCES = 256;
    /**
     * A node that cannot understand another one tries again within a minute, even if it knows other nodes: the reason
     * must not come and go meanwhile.
     */
    static final Duration LATELY = Duration.ofSeconds(150);

    private final EventLoop loop;
    private final Map<Source, Trace> unproven = new LruMap<>(MAX_SOURCES);
    /** Apart from the others, so that any number of forged sources displaces no real one. */
    private final Map<Source, Trace> nodes = new LruMap<>(MAX_SOURCES);
    private @Nullable Duration latest;

    private record Source(Endpoint from, int keyId, long instance) {}

    /** How many datagrams came in order, and the packet number of the last. */
    private record Trace(int packets, long number) {}

    WrongSecretWatch(EventLoop loop) {
        this.loop = loop;
    }

    void rejected(WrongKey datagram) {
        Source source = new Source(datagram.from(), datagram.keyId(), datagram.instance());
        Map<Source, Trace> among = nodes.containsKey(source) ? nodes : unproven;
        Trace before = among.getOrDefault(source, new Trace(0, -1));
        if (datagram.packetNumber() <= before.number()) {
            return;
        }
        Trace now = new Trace(Math.min(before.packets() + 1, TELLING_PACKETS), datagram.packetNumber());
        if (now.packets() < TELLING_PACKETS) {
            unproven.put(source, now);
        } else {
            unproven.remove(source);
            nodes.put(source, now);
            latest = loop.uptime();
        }
    }

    boolean hasSeenOneLately() {
        return latest != null && loop.uptime().minus(latest).compareTo(LATELY) < 0;
    }
}
