package io.kadmos.http.watch;

import java.util.ArrayList;
import java.util.List;
import org.springframework.context.SmartLifecycle;

import io.kadmos.access.ClientNetwork;
import io.kadmos.access.ClientQuota;
import io.kadmos.dht.register.NotApplied;
import io.kadmos.problem.Outcomes;
import io.kadmos.problem.Problem;
import io.kadmos.problem.Problem.Kind;

/**
 * Limits one kind of subscriber with a {@link ClientQuota}. On shutdown it disconnects them all, but only after the
 * shutdown delay, so that load balancers send their reconnects to another node. Thread-safe.
 */
public final class SubscriberQuota implements SmartLifecycle {

    /** Stops after the shutdown delay, and before the web server, which would wait for the subscribers. */
    private static final int PHASE = Integer.MAX_VALUE - 2;

    private final ClientQuota<Client> clients;
    private boolean isClosed;

    /** No clients yet. */
    public SubscriberQuota(int most, int ofOneAddress) {
        this.clients = new ClientQuota<>(most, ofOneAddress);
    }

    /** A subscriber, compared by identity. */
    public interface Client {

        /** Where it is. Never changes. */
        ClientNetwork network();

        /** Ends the subscriber's response. */
        void disconnect();
    }

    /**
     * Admits a subscriber, which must later {@link #leave}.
     *
     * @throws Problem if the quota is exhausted
     */
    public void enter(Client client) {
        List<Client> displaced = new ArrayList<>();
        synchronized (this) {
            if (isClosed) {
                throw Outcomes.notApplied(NotApplied.Reason.CLOSED);
            }
            if (!clients.add(client.network(), client, displaced::add)) {
                throw tooMany();
            }
        }
        displaced.forEach(Client::disconnect);
    }

    /** Lets a client go; without effect if it has left. */
    public synchronized void leave(Client client) {
        clients.remove(client.network(), client);
    }

    /** The problem for an exhausted quota. */
    static Problem tooMany() {
        return new Problem(Kind.NOT_APPLIED, "too many subscribers on this node; see kadmos.http.max-followers and the"
                + " heap size").withHeader("Retry-After", "10").with("retryable", true);
    }

    /** How many there are. */
    public synchronized int count() {
        return clients.size();
    }

    /** It runs from the beginning. */
    @Override
    public void start() {}

    @Override
    public synchronized boolean isRunning() {
        return !isClosed;
    }

    @Override
    public int getPhase() {
        return PHASE;
    }

    /** Ends all responses and rejects new subscribers. */
    @Override
    public void stop() {
        List<Client> left;
        synchronized (this) {
            isClosed = true;
            left = clients.all();
        }
        left.forEach(Client::disconnect);
    }
}
