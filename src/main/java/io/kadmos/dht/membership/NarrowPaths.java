package io.kadmos.dht.membership;

import java.util.List;

/**
 * The network paths whose MTU is too small: they carry small datagrams and drop the largest ones.
 *
 * @param names the names of the nodes at the other ends, in the order in which their paths were first probed
 * @param areMost whether most recently probed paths are affected, which suggests a cause near this node
 */
public record NarrowPaths(List<String> names, boolean areMost) {

    /** No path is known to drop large datagrams. */
    public static final NarrowPaths NONE = new NarrowPaths(List.of(), false);

    /** Copies the names. */
    public NarrowPaths {
        names = List.copyOf(names);
    }
}
