package io.kadmos.dht.membership;

import java.util.LinkedHashMap;
import java.util.Optional;
import java.util.SequencedMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import io.kadmos.dht.id.Contact;
import io.kadmos.dht.membership.peer.AddressBook;
import io.kadmos.dht.message.Introduction;
import io.kadmos.dht.message.Response.Disagrees;
import io.kadmos.dht.record.FeatureSet;
import io.kadmos.dht.storage.NodeMetadata;

/** Keeps out nodes whose version lacks a permanent feature that is on (protocol.md U4). Event loop only. */
final class VersionCheck {

    static final int MAX_REJECTED = 256;

    private static final Logger LOG = LoggerFactory.getLogger(VersionCheck.class);

    private final AddressBook book;
    private final NodeMetadata metadata;
    /** The incarnation of each rejected process, oldest first, so that each start is logged once. */
    private final SequencedMap<Contact, Long> rejected = new LinkedHashMap<>();

    VersionCheck(AddressBook book, NodeMetadata metadata) {
        this.book = book;
        this.metadata = metadata;
    }

    /** Checks the introduction of the process at a contact. Returns the rejection if its version is too old. */
    Optional<Disagrees> rejection(Contact contact, Introduction theirs) {
        if (isSupportedBy(theirs)) {
            rejected.remove(contact);
            return Optional.empty();
        }
        String reason = "its version " + theirs.release() + " does not support " + metadata.permanentFeatures()
                + ", which this cluster uses; the node must be upgraded to the version of the other nodes";
        Long logged = rejected.putLast(contact, theirs.incarnation());
        if (logged == null || logged != theirs.incarnation()) {
            LOG.error("rejected node {} at {}: {}", theirs.nodeName(), contact.endpoint(), reason);
        }
        if (rejected.size() > MAX_REJECTED) {
            rejected.pollFirstEntry();
        }
        return Optional.of(new Disagrees("this node is rejected: " + reason));
    }

    /** Whether the process at a contact is known to be too old. It may have completed a handshake earlier. */
    boolean isRejected(Contact contact) {
        return !metadata.permanentFeatures().isEmpty() && (rejected.containsKey(contact) || book.peer(contact.id())
                .filter(peer -> peer.contact().equals(contact) && !isSupportedBy(peer.introduction())).isPresent());
    }

    private boolean isSupportedBy(Introduction theirs) {
        FeatureSet supported = theirs.announcement().profile().supported();
        return supported.containsAll(metadata.permanentFeatures());
    }
}
