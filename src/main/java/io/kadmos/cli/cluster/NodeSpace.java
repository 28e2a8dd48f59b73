package io.kadmos.cli.cluster;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

import io.kadmos.cli.common.Sizes;
import io.kadmos.dht.text.Counts;
import io.kadmos.format.Json;

/** The disk space of a node in the response of {@code GET /cluster/nodes}. A silent node reports none. */
record NodeSpace(Json node) {

    static final List<String> COLUMNS = List.of("USED", "RECLAIMABLE", "FREE");

    /** Large uploads are rejected before the last byte is used, so a node with less space left counts as full. */
    private static final long NEARLY_FULL_BYTES = 64 << 20;
    private static final int NEARLY_FULL_FRACTION = 20;
    private static final int MIN_COPIES_TO_LOSE_ONE = 3;

    /** The values under {@link #COLUMNS}. */
    Stream<String> cells() {
        return Stream.of("usedBytes", "reclaimableBytes", "freeBytes")
                .map(member -> node.has("storage") ? Sizes.format(bytes(member)) : "-");
    }

    /**
     * What to do about a node that holds slots and is full. The last remedy is to stop it, if all keys would then
     * still have a majority with space.
     */
    Optional<String> problem(ClusterState state) {
        boolean isFull = node.object("storage").isTrue("full");
        boolean isNearlyFull = bytes("freeBytes") + bytes("reclaimableBytes") < Math.min(NEARLY_FULL_BYTES,
                bytes("usedBytes") / NEARLY_FULL_FRACTION);
        if (node.number("slots") == 0 || !(isFull || isNearlyFull)) {
            return Optional.empty();
        }
        return Optional.of(node.text("name") + (isFull
                ? " has a full disk, so writes"
                : " has a nearly full disk, so writes above "
                        + Sizes.format(bytes("freeBytes") + bytes("reclaimableBytes")))
                + " get 507. Delete keys or other programs' files, enlarge its volume or add a node."
                + (isFull && isDispensable(state)
                        ? " As a last resort, stop it: writes then resume, but its keys have one copy less, and the"
                                + " failure of a second node can make them unavailable."
                        : ""));
    }

    private boolean isDispensable(ClusterState state) {
        return state.replicationFactor() >= MIN_COPIES_TO_LOSE_ONE
                && state.cluster().object("slots").number("underReplicated") == 0
                && state.nodes().stream().filter(each -> each.object("storage").isTrue("full")).count() == 1;
    }

    /** What to do about slots that wait for space, and about corrupt keys. */
    List<String> warnings() {
        List<String> warnings = new ArrayList<>();
        long slots = node.object("storage").number("slotsWaitingForSpace");
        if (slots > 0) {
            warnings.add(node.text("name") + " lacks the disk space to serve " + slots + " of its slots, whose keys may"
                    + " be unavailable. Free space on its volume. No data is lost, so do not run a recovery.");
        }
        long keys = node.object("storage").number("corruptKeys");
        if (keys > 0) {
            warnings.add(node.text("name") + " has " + Counts.of(keys, "corrupt key")
                    + " that it cannot repair. Start any node that is down, and correct the permissions of any file"
                    + " that the log names. If this warning stays, list the keys with"
                    + " GET /cluster/damaged, and discard their corrupt copies with POST /cluster/damaged.");
        }
        return List.copyOf(warnings);
    }

    private long bytes(String member) {
        return node.object("storage").number(member);
    }
}
