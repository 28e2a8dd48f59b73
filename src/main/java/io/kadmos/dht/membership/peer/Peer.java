package io.kadmos.dht.membership.peer;

import io.kadmos.dht.id.Contact;
import io.kadmos.dht.id.Endpoint;
import io.kadmos.dht.id.Id;
import io.kadmos.dht.message.Introduction;
import io.kadmos.dht.record.DiskId;
import io.kadmos.dht.record.Member;
import io.kadmos.dht.record.NodeProfile;
import io.kadmos.dht.record.NodeState;

/**
 * A snapshot of what this node knows about another node. Immutable and thread-safe.
 *
 * @param contact the node ID, with the endpoint at which the node completed a handshake (protocol.md W12)
 * @param introduction the node's newest introduction
 * @param introduced when this node received that introduction
 * @param lastHeard when a message last arrived from the node's known address
 * @param isSuspect whether the node missed too many consecutive requests and has been silent since
 */
public record Peer(Contact contact, Introduction introduction, Moment introduced, Moment lastHeard,
        boolean isSuspect) {

    /** The node's id. */
    public Id id() {
        return contact.id();
    }

    /** The node's name. */
    public String name() {
        return introduction.nodeName();
    }

    /** The node's disk. */
    public DiskId disk() {
        return introduction.disk();
    }

    /** What the node's version and settings tell its peers. */
    public NodeProfile profile() {
        return introduction.announcement().profile();
    }

    /** The node with its disk. */
    public Member asMember() {
        return new Member(id(), disk());
    }

    /** The state that the node reported, or {@code SUSPECT} if it is suspect. A node that is gone stays gone. */
    public NodeState state() {
        return isSuspect && introduction.state() != NodeState.GONE ? NodeState.SUSPECT : introduction.state();
    }

    Peer heard(Moment now) {
        return new Peer(contact, introduction, introduced, now, false);
    }

    Peer silent() {
        return new Peer(contact, introduction, introduced, lastHeard, true);
    }

    /** The same node after a restart with the same disk, about which nothing else is known yet. */
    Peer ofStart(long start) {
        return new Peer(contact, introduction.ofStart(start), introduced, lastHeard, isSuspect);
    }

    /** Takes a newer introduction. It does not prove that the node is alive at its address. */
    Peer introduced(Introduction newer, Moment now) {
        return new Peer(contact, newer, now, lastHeard, isSuspect);
    }

    Peer respondedAt(Endpoint endpoint, Introduction newer, Moment now) {
        return new Peer(new Contact(id(), endpoint), newer, now, now, false);
    }
}
