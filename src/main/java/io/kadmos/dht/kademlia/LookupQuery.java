package io.kadmos.dht.kademlia;

import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

import io.kadmos.dht.id.Contact;
import io.kadmos.dht.id.Id;
import io.kadmos.dht.message.Request;
import io.kadmos.dht.message.Response;

/**
 * Defines a kind of lookup: the request that it sends, and how it interprets the responses. Performs no I/O.
 *
 * @param <F> the value sought in addition to the closest nodes
 */
public interface LookupQuery<F> {

    /** The point towards which the lookup goes. */
    Id target();

    /** The request that goes to every contact on the way. */
    Request request();

    /** Interprets a response. Returns empty if it does not match the request; the contact then counts as failed. */
    Optional<Reply<F>> read(Response response);

    /** The better of two findings. */
    F better(F one, F other);

    /** The contacts in a response, and the sought value if the node has it. */
    record Reply<F>(List<Contact> named, @Nullable F finding) {

        /** Copies the contacts. */
        public Reply {
            named = List.copyOf(named);
        }
    }
}
