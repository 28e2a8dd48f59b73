package io.kadmos.dht.membership;

import java.util.List;
import java.util.function.Consumer;

import io.kadmos.dht.id.Contact;
import io.kadmos.dht.kademlia.LookupObserver;
import io.kadmos.dht.kademlia.RoutingTable;
import io.kadmos.dht.membership.peer.AddressBook;
import io.kadmos.dht.membership.peer.Peer;

/**
 * Applies what lookups learn about other nodes to the membership. Event loop only.
 *
 * @param heard receives each contact that responded
 */
record LookupFindings(AddressBook book, RoutingTable table, Handshake handshake, Liveness liveness,
        Consumer<Contact> heard)
        implements
            LookupObserver {

    /** Below this cluster size, every discovered node gets a handshake; otherwise only if its bucket has space. */
    static final int FULL_MESH = 512;

    @Override
    public void responded(Contact contact) {
        heard.accept(contact);
    }

    @Override
    public void silent(Contact contact) {
        if (book.peer(contact.id()).map(Peer::contact).filter(contact::equals).isPresent()) {
            liveness.missed(contact.id());
        }
    }

    @Override
    public void named(List<Contact> contacts) {
        contacts.stream().filter(contact -> book.peer(contact.id()).isEmpty())
                .filter(contact -> book.size() < FULL_MESH || table.hasCapacityFor(contact.id()))
                .forEach(handshake::initiate);
    }
}
