package io.kadmos.http.lock;

import java.util.Comparator;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.concurrent.Semaphore;

import io.kadmos.dht.id.Key;
import io.kadmos.service.lock.LockTickets;

/** The requests that wait for one lock at this gateway, in the order of their tickets. Thread-safe; blocks. */
final class LockQueue {

    /** Half of the interval at which the first waiter wakes up, so that each wakeup refreshes the ticket. */
    private static final long REFRESH_NANOS = LockWaits.POLL_NANOS / 2;

    private final Key key;
    private final LockTickets tickets;
    private final NavigableSet<Place> places = new TreeSet<>(
            Comparator.comparingLong(Place::ticket).thenComparingLong(Place::arrival));
    private long arrivals;
    /** Guards the next two fields, and is held during the write, so that the register ends with the latest ticket. */
    private final Object publishing = new Object();
    private long published = LockTickets.NONE;
    private long publishedNanos;

    /** The place of one request. Several requests may have the same ticket. */
    record Place(long ticket, long arrival, Semaphore wakeups) {}

    LockQueue(Key key, LockTickets tickets) {
        this.key = key;
        this.tickets = tickets;
    }

    synchronized Place join(long ticket) {
        Place place = new Place(ticket, arrivals++, new Semaphore(0));
        places.add(place);
        return place;
    }

    synchronized boolean isFirst(Place place) {
        return places.first().equals(place);
    }

    /**
     * Removes a request before its response is sent. Other gateways therefore know the next ticket when a new holder
     * releases the lock.
     */
    void leave(Place place) {
        if (remove(place)) {
            publish();
            wakeFirst();
        }
    }

    /** Returns whether the request was the first. */
    private synchronized boolean remove(Place place) {
        boolean wasFirst = isFirst(place);
        places.remove(place);
        return wasFirst;
    }

    private synchronized void wakeFirst() {
        if (!places.isEmpty()) {
            places.first().wakeups.release();
        }
    }

    /** Stores the oldest ticket for the other gateways, if it has changed or is due to be refreshed. */
    void publish() {
        synchronized (publishing) {
            long oldest = oldestTicket();
            if (oldest != published
                    || (oldest != LockTickets.NONE && System.nanoTime() - publishedNanos >= REFRESH_NANOS)) {
                tickets.publish(key, oldest);
                published = oldest;
                // Counted from the end, or each request that has waited for a slow write would repeat it.
                publishedNanos = System.nanoTime();
            }
        }
    }

    private synchronized long oldestTicket() {
        return places.isEmpty() ? LockTickets.NONE : places.first().ticket;
    }
}
