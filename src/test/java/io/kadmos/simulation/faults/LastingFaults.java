package io.kadmos.simulation.faults;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.record.Configuration;
import io.kadmos.dht.record.StoredRecord;
import io.kadmos.dht.record.Version;
import io.kadmos.simulation.cluster.Cluster;
import io.kadmos.simulation.cluster.Machine;
import io.kadmos.simulation.runtime.SimulatedVolume;

/**
 * Faults that a cluster tolerates, and that nobody repairs: a minority is down, and any volumes are full. Within the
 * limit of the reserve, a key must stay readable if a running majority of its members holds its newest version
 * (protocol.md S1).
 */
public record LastingFaults(Cluster cluster, RandomGenerator random) {

    /** Another program leaves three quarters of the reserve, and rewrites must leave half of it. */
    private static final long TAKEN_BYTES = SimulatedVolume.MARGIN_BYTES + SimulatedVolume.RESERVE_BYTES / 4;
    private static final long MAX_REWRITE_BYTES = SimulatedVolume.RESERVE_BYTES / 8;

    public void fillVolumes() {
        cluster.present().stream().filter(_ -> random.nextInt(3) > 0)
                .forEach(machine -> machine.disk().volume().leaveFree(-TAKEN_BYTES));
    }

    /** Stops as many machines as a slot with this many members can lose. */
    public void stopMinorityOf(int members) {
        List<Machine> machines = new ArrayList<>(cluster.present());
        Collections.shuffle(machines, random);
        machines.stream().limit((Math.min(members, machines.size()) - 1) / 2).forEach(Machine::crash);
    }

    public Machine anyRunning() {
        List<Machine> running = cluster.present().stream().filter(Machine::isServing).toList();
        return running.get(random.nextInt(running.size()));
    }

    public boolean mustBeReadable(Key key) {
        Configuration current = cluster.configurations(cluster.bootstrapRecord().slots().slotOf(key.id())).getFirst();
        Optional<StoredRecord> newest = cluster.members(key).stream()
                .flatMap(member -> cluster.durable(member, key).stream())
                .max(Comparator.comparing(StoredRecord::accepted));
        return newest.filter(record -> record.body().value().length() <= MAX_REWRITE_BYTES)
                .filter(record -> holders(key, record.header().version()) >= current.quorum()).isPresent();
    }

    private long holders(Key key, Version version) {
        return cluster.members(key).stream().filter(Machine::isServing)
                .flatMap(member -> cluster.durable(member, key).stream())
                .filter(record -> record.header().version().equals(version)).count();
    }
}
