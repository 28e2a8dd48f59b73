package io.kadmos.dht.record;

import java.time.Instant;

import io.kadmos.dht.id.Contact;

/**
 * What a node keeps across restarts about a present or former member of a slot (protocol.md F7). Immutable.
 *
 * @param lastHeard to the hour while the member responds, so that an idle node rarely writes
 * @param isMissed whether the member has stopped responding without a drain
 */
public record RememberedNode(Contact contact, String name, DiskId disk, String release, Safeguards safeguards,
        Instant lastHeard, boolean isMissed) {

    /** The node with its disk. */
    public Member asMember() {
        return new Member(contact.id(), disk);
    }

    /** The same node after it has stopped responding. */
    public RememberedNode missed() {
        return new RememberedNode(contact, name, disk, release, safeguards, lastHeard, true);
    }
}
