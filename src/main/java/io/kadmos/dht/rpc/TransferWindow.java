package io.kadmos.dht.rpc;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * How many pages of bulk transfers may be awaited at once: one more than have arrived in the last second and two round
 * trips (protocol.md W20). The window therefore doubles with each round trip until pages queue for about a second,
 * whatever the link carries. It keeps its size while no page is awaited. Event loop only.
 */
public final class TransferWindow {

    private static final Duration QUEUED_FOR = Duration.ofSeconds(1);
    private static final int MAX_PAGES = 64;

    /** The uptimes of the recent arrivals, oldest first. */
    private final Deque<Duration> arrivals = new ArrayDeque<>();

    /** The number of pages, at least one. */
    public int pages() {
        return arrivals.size() + 1;
    }

    /** Records that a page has arrived over a link with this round trip. */
    public void arrived(Duration now, Duration roundTrip) {
        Duration oldest = now.minus(QUEUED_FOR).minus(roundTrip.multipliedBy(2));
        arrivals.add(now);
        while (arrivals.size() >= MAX_PAGES || arrivals.getFirst().compareTo(oldest) < 0) {
            arrivals.removeFirst();
        }
    }

    /** Returns to one page. */
    public void timedOut() {
        arrivals.clear();
    }
}
