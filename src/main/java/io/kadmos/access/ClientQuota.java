package io.kadmos.access;

import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.function.Consumer;

/**
 * A limited set of long-lived clients. One address may fill the whole set, as a proxy does. The share per address
 * applies only when the set is full: then a client from an address below its share displaces the newest client of an
 * address above its share. Not thread-safe.
 *
 * @param <C> the type of client
 */
public final class ClientQuota<C> {

    private final int limit;
    private final int share;
    /** Oldest client first. No set is empty. */
    private final Map<ClientNetwork, SequencedSet<C>> byNetwork = new HashMap<>();
    private int size;

    /** An empty set of at most {@code limit} clients, of which one address may always keep {@code share}. */
    public ClientQuota(int limit, int share) {
        this.limit = limit;
        this.share = share;
    }

    /**
     * Adds a client, and returns whether it was admitted.
     *
     * @param displaced receives the client that was removed to make room, if any
     */
    public boolean add(ClientNetwork network, C client, Consumer<C> displaced) {
        if (size >= limit) {
            Optional<SequencedSet<C>> excessive = countOf(network) < share ? largestAboveShare() : Optional.empty();
            if (excessive.isEmpty()) {
                return false;
            }
            size--;
            displaced.accept(excessive.get().removeLast());
        }
        byNetwork.computeIfAbsent(network, _ -> new LinkedHashSet<>()).add(client);
        size++;
        return true;
    }

    /** Removes a client. Has no effect if the client was already removed or displaced. */
    public void remove(ClientNetwork network, C client) {
        SequencedSet<C> clients = byNetwork.get(network);
        if (clients != null && clients.remove(client)) {
            size--;
            if (clients.isEmpty()) {
                byNetwork.remove(network);
            }
        }
    }

    public int size() {
        return size;
    }

    /** A copy of the set, in no particular order. */
    public List<C> all() {
        return byNetwork.values().stream().flatMap(SequencedSet::stream).toList();
    }

    private int countOf(ClientNetwork network) {
        SequencedSet<C> clients = byNetwork.get(network);
        return clients == null ? 0 : clients.size();
    }

    private Optional<SequencedSet<C>> largestAboveShare() {
        return byNetwork.values().stream().filter(clients -> clients.size() > share)
                .max(Comparator.comparingInt(SequencedSet::size));
    }
}
