package io.kadmos.dht.kademlia;

import java.time.Duration;
import java.util.List;

import io.kadmos.dht.id.Contact;
import io.kadmos.dht.id.Id;

/**
 * Notified when each request of a lookup completes, so that an operator can see the lookup hop by hop. An abandoned
 * request may complete after the lookup. Event loop only.
 */
@FunctionalInterface
public interface LookupTrace {

    /** Records nothing. */
    LookupTrace NONE = _ -> {};

    /** Called when a request completes. */
    void ended(Asked asked);

    /**
     * One request of a lookup.
     *
     * @param started the time from the start of the lookup to the request
     * @param elapsed the duration of the request
     * @param returned the contacts in the response
     */
    record Asked(int hop, Contact contact, Duration started, Duration elapsed, Outcome outcome, List<Id> returned) {

        /** Copies the ids. */
        public Asked {
            returned = List.copyOf(returned);
        }
    }

    /** The outcome of a request. */
    enum Outcome {
        ANSWERED, TIMED_OUT, REFUSED
    }
}
