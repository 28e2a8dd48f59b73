package io.kadmos.dht.node;

import java.util.Map;

import io.kadmos.dht.id.Id;
import io.kadmos.dht.register.Explanation;

/**
 * A trace of a read, for operators. Immutable and thread-safe.
 *
 * @param names of the members that the gateway queried; empty for a member whose name is unknown
 */
public record ReadReport(Explanation explanation, Map<Id, String> names) {

    /** Copies the names. */
    public ReadReport {
        names = Map.copyOf(names);
    }
}
