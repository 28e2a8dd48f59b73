package io.kadmos.http.watch;

import java.util.Optional;

import io.kadmos.dht.node.Measurements;
import io.kadmos.dht.node.Readiness;

/** Whether this node may be missing key changes. Thread-safe; may block briefly. */
@FunctionalInterface
public interface Outages {

    /** Why this node cannot receive the changes of some slots now; empty if it can receive all of them. */
    Optional<String> current();

    /** The outage that the measurements of a node show. With the wrong MTU, pings arrive but changes do not. */
    static Optional<String> of(Measurements node) {
        int slots = node.slots().withoutQuorum();
        if (slots > 0) {
            return Optional.of("this node reaches no quorum for " + slots + " of " + node.slots().total()
                    + " slots; resume on another node");
        }
        return node.reason() == Readiness.Reason.MTU
                ? Optional.of("large datagrams are lost on most paths of this node; resume on another node")
                : Optional.empty();
    }
}
