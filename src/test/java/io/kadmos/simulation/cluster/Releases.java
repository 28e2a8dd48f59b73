package io.kadmos.simulation.cluster;

import java.util.HashMap;
import java.util.Map;

import io.kadmos.dht.record.NodeProfile;
import io.kadmos.dht.storage.DurableRows;
import io.kadmos.simulation.runtime.RowName;
import io.kadmos.simulation.runtime.SimulatedDisk;

/**
 * The version that each process claims to run, and the disks that earlier versions have left. Every process runs the
 * current code, so only the tests with released jars show what an earlier version really does.
 */
public final class Releases {

    private final Cluster cluster;
    private final Map<Integer, Release> chosen = new HashMap<>();

    /** A version, as its peers see it. */
    public enum Release {
        /** A version before the previous one. */
        OLD(0), PREVIOUS(NodeProfile.PROTOCOL - 1), CURRENT(NodeProfile.PROTOCOL);

        private final int protocol;

        Release(int protocol) {
            this.protocol = protocol;
        }

        NodeProfile profile() {
            return new NodeProfile(protocol, NodeProfile.Rule.AUTO, null);
        }
    }

    Releases(Cluster cluster) {
        this.cluster = cluster;
    }

    /** Whether a machine's disk has taken the format step. */
    public static boolean hasCurrentFormat(Machine machine) {
        return machine.disk().visible().containsKey(SimulatedDisk.FORMAT);
    }

    /** Undoes the format step of a stopped machine, which an old version would not have taken. */
    public static void restoreOldFormat(Machine machine) {
        machine.disk().lose(SimulatedDisk.FORMAT::equals);
    }

    /**
     * Gives the initial members the disks of a cluster that the first version has bootstrapped. Such a cluster has the
     * earlier kind of idempotency keys permanently.
     */
    public void bootstrapWithFirstVersion() {
        cluster.present().forEach(machine -> DurableRows.ofOldBootstrap(cluster.bootstrapRecord())
                .forEach(entry -> machine.disk().put(new RowName(entry.key()), entry.value())));
    }

    /** Makes all later starts of some machines use a release. */
    public void choose(Release release, int... machines) {
        for (int machine : machines) {
            chosen.put(machine, release);
        }
    }

    /** The release of a process that starts now. */
    Release of(Machine machine) {
        return chosen.getOrDefault(machine.index(), Release.CURRENT);
    }
}
