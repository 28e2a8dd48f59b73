package io.kadmos.platform.net;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import io.kadmos.dht.id.Endpoint;
import io.kadmos.dht.runtime.EventLoop;
import io.kadmos.dht.runtime.Seeds;

/**
 * Resolves seed host names. Each call resolves every name again on a separate thread and returns the result on the
 * loop; concurrent calls share that result. A name that does not resolve is skipped, because it may resolve later.
 * Event loop only.
 */
public final class DnsSeeds implements Seeds {

    private static final Logger LOG = LoggerFactory.getLogger(DnsSeeds.class);

    private final List<SeedAddress> addresses;
    private final EventLoop loop;
    private final List<Consumer<List<Endpoint>>> waiting = new ArrayList<>();

    /** Seeds that are resolved at each call. */
    public DnsSeeds(List<SeedAddress> addresses, EventLoop loop) {
        this.addresses = List.copyOf(addresses);
        this.loop = loop;
    }

    @Override
    public void resolve(Consumer<List<Endpoint>> found) {
        assert loop.isCurrentThread() : "seeds are resolved on the event loop";
        waiting.add(found);
        if (waiting.size() == 1) {
            Thread.ofVirtual().name("seeds").start(() -> {
                List<Endpoint> endpoints = resolveAll();
                loop.execute(() -> complete(endpoints));
            });
        }
    }

    private void complete(List<Endpoint> endpoints) {
        List<Consumer<List<Endpoint>>> callbacks = List.copyOf(waiting);
        waiting.clear();
        callbacks.forEach(each -> each.accept(endpoints));
    }

    private List<Endpoint> resolveAll() {
        SequencedSet<Endpoint> endpoints = new LinkedHashSet<>();
        for (SeedAddress each : addresses) {
            try {
                for (InetAddress address : InetAddress.getAllByName(each.host())) {
                    endpoints.add(Endpoint.of(address.getAddress(), each.port()));
                }
            } catch (UnknownHostException e) {
                LOG.debug("cannot resolve seed {}: {}", each, e.getMessage());
            }
        }
        return List.copyOf(endpoints);
    }
}
