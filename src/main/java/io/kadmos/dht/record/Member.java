package io.kadmos.dht.record;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

import io.kadmos.dht.id.Id;

/**
 * Identifies a replica of a slot: a node together with its disk (protocol.md C2). A member has no address, so a node
 * that changes its address remains the same member.
 */
public record Member(Id node, DiskId disk) {

    /** Both parts are required. */
    public Member {
        Objects.requireNonNull(node);
        Objects.requireNonNull(disk);
    }

    /** Implemented explicitly for speed; see {@link Id#equals}. */
    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Member that && node.equals(that.node) && disk.equals(that.disk);
    }

    @Override
    public int hashCode() {
        return 31 * node.hashCode() + disk.hashCode();
    }
}
