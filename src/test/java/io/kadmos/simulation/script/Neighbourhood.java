package io.kadmos.simulation.script;

import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.kadmos.dht.id.Id;
import io.kadmos.dht.id.Key;
import io.kadmos.dht.record.Slot;
import io.kadmos.simulation.SimulationOptions;
import io.kadmos.simulation.cluster.Cluster;
import io.kadmos.simulation.cluster.Machine;

/**
 * A key, and all machines ordered by their distance from its slot.
 *
 * @param nearest the present and future machines, nearest first
 */
record Neighbourhood(String key, List<Integer> nearest) {

    private static final int KEYS = 10_000;

    Neighbourhood {
        nearest = List.copyOf(nearest);
    }

    /**
     * Finds the first key for which the given machines have this order of distance. If machines join later, one of them
     * must become a member of the key's slot.
     */
    static Neighbourhood of(SimulationOptions options, List<Integer> leastOrder) {
        int machines = options.machines();
        return IntStream.range(0, KEYS).mapToObj(i -> at("key-" + i, machines + options.spares()))
                .filter(each -> each.nearest.stream().filter(leastOrder::contains).toList().equals(leastOrder))
                .filter(each -> options.spares() == 0
                        || each.nearest.stream().limit(options.copies()).anyMatch(machine -> machine >= machines))
                .findFirst().orElseThrow(() -> new IllegalArgumentException("no key has " + leastOrder));
    }

    private static Neighbourhood at(String key, int machines) {
        Comparator<Id> nearestFirst = SimulationOptions.FEW_SLOTS.point(slotOf(key)).nearestFirst();
        return new Neighbourhood(key, IntStream.range(0, machines).boxed()
                .sorted(Comparator.comparing(Neighbourhood::id, nearestFirst)).toList());
    }

    private static Id id(int machine) {
        return Cluster.idOf(new Machine.Identity(machine, "node-" + machine));
    }

    private static Slot slotOf(String key) {
        return SimulationOptions.FEW_SLOTS.slotOf(Key.of(key).id());
    }

    /** The slot of the key. */
    Slot slot() {
        return slotOf(key);
    }

    /** Other keys of the same slot. */
    Stream<String> otherKeys() {
        return IntStream.range(0, KEYS).mapToObj(i -> "other-" + i).filter(other -> slotOf(other).equals(slot()));
    }
}
