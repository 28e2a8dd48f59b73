package io.kadmos.http.watch;

import java.util.Optional;

import io.kadmos.dht.node.Measurements;
import io.kadmos.dht.node.Readiness;

/** Whether this node may be missing key changes. Thread-safe; may block briefly. */
@FunctionalInterface
public interface Outages {

    /** The outage now; empty if this node can receive the changes of all slots. */
    Optional<Outage> current();

    /**
     * Why this node misses changes.
     *
     * @param isPartial whether it still receives the changes of the slots that have a quorum
     */
    record Outage(String reason, boolean isPartial) {}

    /** The outage that the measurements of a node show. With the wrong MTU, pings arrive but changes do not. */
    static Optional<Outage> of(Measurements node) {
        if (node.reason() == Readiness.Reason.MTU) {
            return Optional.of(new Outage("large datagrams are lost on most paths of this node", false));
        }
        int lost = node.slots().withoutQuorum();
        int total = node.slots().total();
        return lost == 0
                ? Optional.empty()
                : Optional.of(new Outage("this node reaches no quorum for " + lost + " of " + total + " slots",
                        lost < total));
    }
}
