package io.kadmos.dht.kademlia;

import io.kadmos.dht.id.Contact;

/** The result of inserting a responsive contact into the routing table. */
public sealed interface Insertion {

    /** The contact is new in its bucket. */
    record Added() implements Insertion {}

    /** The contact was already in its bucket. It is now the most recently seen, with its latest endpoint. */
    record Refreshed() implements Insertion {}

    /**
     * The bucket is full, so the contact waits in the replacement cache.
     *
     * @param candidate the bucket's least recently seen contact, which stays if it responds to a ping (Kademlia §2.2)
     */
    record Full(Contact candidate) implements Insertion {}

    /** The contact is this node itself, which never enters its own table. */
    record Ignored() implements Insertion {}
}
