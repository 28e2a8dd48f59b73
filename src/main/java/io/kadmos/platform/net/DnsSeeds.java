package io.kadmos.platform.net;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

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
    private static final Duration LOG_INTERVAL = Duration.ofMinutes(10);

    private final List<SeedAddress> addresses;
    private final EventLoop loop;
    private final List<Consumer<List<Endpoint>>> waiting = new ArrayList<>();
    private List<String> unresolved = List.of();
    private Map<Endpoint, String> names = Map.of();
    private @Nullable Duration loggedAt;

    private record Resolution(SequencedMap<Endpoint, String> endpoints, List<String> unresolved) {}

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
                Resolution resolution = resolveAll();
                loop.execute(() -> complete(resolution));
            });
        }
    }

    @Override
    public List<String> unresolved() {
        return unresolved;
    }

    @Override
    public String nameOf(Endpoint address) {
        return names.getOrDefault(address, address.toString());
    }

    private void complete(Resolution resolution) {
        names = resolution.endpoints;
        unresolved = resolution.unresolved;
        if (!unresolved.isEmpty() && (loggedAt == null || loop.uptime().minus(loggedAt).compareTo(LOG_INTERVAL) >= 0)) {
            loggedAt = loop.uptime();
            LOG.atLevel(resolution.endpoints.isEmpty() ? Level.WARN : Level.INFO)
                    .log("cannot resolve the seeds {}; if this lasts, check kadmos.peer.seeds and DNS", unresolved);
        }
        List<Consumer<List<Endpoint>>> callbacks = List.copyOf(waiting);
        waiting.clear();
        callbacks.forEach(each -> each.accept(List.copyOf(resolution.endpoints.keySet())));
    }

    private Resolution resolveAll() {
        List<String> failed = new ArrayList<>();
        SequencedMap<Endpoint, String> endpoints = new LinkedHashMap<>();
        for (SeedAddress each : addresses) {
            try {
                for (InetAddress address : InetAddress.getAllByName(each.host())) {
                    endpoints.putIfAbsent(Endpoint.of(address.getAddress(), each.port()), each.toString());
                }
            } catch (UnknownHostException e) {
                LOG.debug("cannot resolve seed {}: {}", each, e.getMessage());
                failed.add(each.toString());
            }
        }
        return new Resolution(endpoints, List.copyOf(failed));
    }
}
