package io.kadmos.dht.membership;

import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

import io.kadmos.dht.id.Contact;
import io.kadmos.dht.id.Id;
import io.kadmos.dht.kademlia.RoutingTable;
import io.kadmos.dht.membership.clock.ClusterTime;
import io.kadmos.dht.membership.peer.AddressBook;
import io.kadmos.dht.membership.peer.Peer;
import io.kadmos.dht.status.ForeignNode;

/** The cluster that this node has joined. Removes and reports the nodes of other clusters (protocol.md W18). */
final class OwnCluster {

    private final String name;
    private final AddressBook book;
    private final RoutingTable table;
    private final ClusterTime time;
    private final IdentityConflicts conflicts;
    private final Consumer<String> report;
    private @Nullable Id id;

    OwnCluster(String name, AddressBook book, RoutingTable table, ClusterTime time, IdentityConflicts conflicts,
            Consumer<String> report) {
        this.name = name;
        this.book = book;
        this.table = table;
        this.time = time;
        this.conflicts = conflicts;
        this.report = report;
    }

    /** The cluster ID; null while this node is blank. */
    @Nullable Id id() {
        return id;
    }

    /** A blank node completes handshakes with the nodes of every cluster, so it checks them when it joins one. */
    void joined(Id cluster) {
        id = cluster;
        for (Peer peer : book.peers()) {
            Id theirs = peer.introduction().clusterId();
            if (theirs != null && !theirs.equals(cluster)) {
                heardOther(peer.contact(), peer.name(), theirs);
            }
        }
    }

    /** A peer that was met while one side was blank is forgotten. A displaced member stays, and becomes suspect. */
    void heardOther(Contact from, String nodeName, Id theirs) {
        if (id != null && book.peer(from.id()).filter(peer -> peer.contact().equals(from)
                && !Objects.equals(id, peer.introduction().clusterId())).isPresent()) {
            book.forget(from.id());
            table.failed(from.id());
            time.silent(from.id());
        }
        String explanation = "node " + nodeName + " belongs to another cluster of the same name " + name
                + ": cluster id " + theirs + ", here " + Objects.toString(id, "none yet") + "; its messages from "
                + from.endpoint() + " are ignored; see docs/troubleshooting.md#a-node-belongs-to-another-cluster";
        conflicts.otherCluster(new ForeignNode(nodeName, from.endpoint(), theirs), explanation).ifPresent(report);
    }
}
