package io.kadmos.http.following;

import java.util.ArrayList;
import java.util.List;
import org.springframework.context.SmartLifecycle;

import io.kadmos.dht.register.NotApplied;
import io.kadmos.http.Outcomes;
import io.kadmos.http.access.ClientNetwork;
import io.kadmos.http.access.ClientQuota;
import io.kadmos.http.problem.Problem;
import io.kadmos.http.problem.Problem.Kind;

/**
 * The clients that follow keys in one way: limited by a {@link ClientQuota}. All of them are
 * let go when the node ends, not before load balancers have noticed that it does: so they find another one when they
 * come again. Callable from any thread.
 */
public final class SubscriberQuota implements SmartLifecycle {

    /** Behind the farewell, and before the web server, which would wait for them. */
    private static final int PHASE = Integer.MAX_VALUE - 2;

    private final ClientQuota<Client> clients;
    private boolean isClosed;

    /** No clients yet. */
    public SubscriberQuota(int most, int ofOneAddress) {
        this.clients = new ClientQuota<>(most, ofOneAddress);
    }

    /** A client that follows. Two are the same only if they are one object. */
    interface Client {

        /** Where it is. Never changes. */
        ClientNetwork network();

        /** Ends its answer. */
        void letGo();
    }

    /** Takes a client in, who must {@link #leave}. @throws Problem if there is no place */
    void enter(Client client) {
        List<Client> displaced = new ArrayList<>();
        synchronized (this) {
            if (isClosed) {
                throw Outcomes.notApplied(NotApplied.Reason.CLOSED);
            }
            if (!clients.add(client.network(), client, displaced::add)) {
                throw tooMany();
            }
        }
        displaced.forEach(Client::letGo);
    }

    /** Lets a client go; without effect if it has left. */
    synchronized void leave(Client client) {
        clients.remove(client.network(), client);
    }

    /** The problem of a client for which there is no place. */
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

    /** Ends all answers, and takes no more clients. */
    @Override
    public void stop() {
        List<Client> left;
        synchronized (this) {
            isClosed = true;
            left = clients.all();
        }
        left.forEach(Client::letGo);
    }
}
