package io.kadmos.dht.kademlia;

import java.util.List;

import io.kadmos.dht.id.Contact;

/** Learns from every lookup which contacts are alive (protocol.md W12). Event loop only. */
public interface LookupObserver {

    /** A contact responded from its endpoint. */
    void responded(Contact contact);

    /** A contact did not respond at its endpoint. */
    void silent(Contact contact);

    /** Another node reported these contacts. They are only hints until they respond themselves. */
    void named(List<Contact> contacts);
}
