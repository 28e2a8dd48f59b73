package io.kadmos.dht.kademlia;

import java.util.List;

import io.kadmos.dht.id.Contact;

/**
 * The result of a lookup (protocol.md W13).
 *
 * @param closest up to k closest contacts that responded, nearest first; never this node itself
 * @param hops the length of the longest chain of requests that led to a response
 * @param requests the number of contacts queried
 * @param end why the lookup finished
 */
public record LookupResult(List<Contact> closest, int hops, int requests, LookupEnd end) {

    /** Copies the contacts. */
    public LookupResult {
        closest = List.copyOf(closest);
    }
}
