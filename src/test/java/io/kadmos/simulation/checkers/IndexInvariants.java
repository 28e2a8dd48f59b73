package io.kadmos.simulation.checkers;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.message.RowBallot;
import io.kadmos.dht.record.Slot;
import io.kadmos.dht.record.StoredRecord;
import io.kadmos.dht.storage.DurableRows;
import io.kadmos.dht.storage.TombstoneEntry;
import io.kadmos.simulation.cluster.Cluster;
import io.kadmos.simulation.cluster.Machine;
import io.kadmos.simulation.runtime.Findings;
import io.kadmos.simulation.runtime.RowName;
import io.kadmos.simulation.runtime.RowWrite;

/**
 * Checks that a replica hides only the tombstone that its row holds, and only if a quorum has stored that tombstone
 * (protocol.md R33). A client would notice such a mistake only after further faults.
 */
public final class IndexInvariants implements Consumer<RowWrite> {

    private final Findings findings;
    private final Cluster cluster;
    /** The machines that have ever stored a tombstone. */
    private final Map<RowBallot, Set<Integer>> holders = new HashMap<>();
    private final Map<String, Integer> counts = new TreeMap<>();

    public IndexInvariants(Findings findings, Cluster cluster) {
        this.findings = findings;
        this.cluster = cluster;
    }

    /** How many entries were hidden and removed. */
    public Map<String, Integer> counts() {
        return counts;
    }

    @Override
    public void accept(RowWrite write) {
        byte[] name = write.row().bytes();
        byte[] after = write.after();
        if (write.row().isRecord() && after != null) {
            DurableRows.read(after, null).filter(record -> record.header().tombstone())
                    .map(record -> new RowBallot(DurableRows.keyOf(name), record.accepted()))
                    .ifPresent(stored -> holders.computeIfAbsent(stored, _ -> new HashSet<>()).add(write.machine()));
        } else if (write.row().isIndexEntry()) {
            Machine machine = cluster.machine(write.machine());
            DurableRows.readHidden(name, after).ifPresent(entry -> checkHidden(machine, entry));
            DurableRows.readHidden(name, write.before())
                    .filter(entry -> after == null && row(machine, entry.key()).isPresent())
                    .ifPresent(_ -> counts.merge("hidden tombstones removed", 1, Integer::sum));
        }
    }

    private void checkHidden(Machine machine, TombstoneEntry entry) {
        counts.merge("hidden tombstones", 1, Integer::sum);
        Key key = entry.key();
        String hides = "node-" + machine.index() + " hides the tombstone " + entry.accepted();
        row(machine, key).filter(held -> !held.accepted().equals(entry.accepted()))
                .ifPresent(held -> findings.add(key, hides + ", but holds " + held.header()));
        Set<Integer> stored = holders.getOrDefault(new RowBallot(key, entry.accepted()), Set.of());
        if (cluster.configurations(slot(key)).stream().allMatch(each -> stored.size() < each.quorum())) {
            findings.add(key, hides + ", which only the machines " + stored + " have stored");
        }
    }

    private Optional<StoredRecord> row(Machine machine, Key key) {
        return new RowName(DurableRows.nameOf(slot(key), key)).recordIn(machine.disk().visible());
    }

    private Slot slot(Key key) {
        return cluster.bootstrapRecord().slots().slotOf(key.id());
    }
}
