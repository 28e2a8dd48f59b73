package io.kadmos.dht.storage;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;

import io.kadmos.dht.record.Slot;
import io.kadmos.dht.record.SlotSpace;
import io.kadmos.dht.record.SlotState;
import io.kadmos.dht.runtime.Disk;
import io.kadmos.dht.runtime.Disk.Bounds;
import io.kadmos.dht.runtime.Disk.Edit;
import io.kadmos.dht.runtime.Disk.Entry;
import io.kadmos.dht.runtime.Disk.Scanned;

/**
 * The durable states of slots (protocol.md C5). A slot without a stored state is in its first configuration. A corrupt
 * state prevents the start, because a replica that does not know whether it is sealed must not serve (protocol.md C6).
 * Event loop only.
 */
public final class SlotStates {

    private final Disk disk;

    /** The states on a disk. */
    public SlotStates(Disk disk) {
        this.disk = disk;
    }

    /** The result of reading all states. */
    public sealed interface Loaded {

        /** All states are intact. */
        record Intact(Map<Slot, SlotState> states) implements Loaded {}

        /** A state is corrupt or the disk is unreadable, so the node must not start. */
        record Corrupt(StorageException problem) implements Loaded {}
    }

    /** Reads the states of all slots. */
    public void load(Consumer<Loaded> loaded) {
        byte[][] range = Layout.slotStates();
        disk.scan(range[0], range[1], Bounds.of(SlotSpace.MAX_COUNT), scanned -> loaded.accept(switch (scanned) {
            case Scanned.Unreadable(var reason) ->
                new Loaded.Corrupt(StorageException.corrupt("slot states: " + reason));
            case Scanned.Entries(var entries, _) -> read(entries);
        }));
    }

    /** Replaces the states of some slots, all or none. Runs {@code durable} when they are durable. */
    public void save(Map<Slot, SlotState> states, Runnable durable) {
        List<Edit> batch = new ArrayList<>(states.size());
        states.forEach((slot, state) -> batch.add(edit(slot, state)));
        disk.write(batch, durable);
    }

    /** The batch entry that replaces the state of a slot. */
    static Edit edit(Slot slot, SlotState state) {
        return new Edit(Layout.slotState(slot), SlotStateFormat.write(state));
    }

    private static Loaded read(List<Entry> entries) {
        Map<Slot, SlotState> states = new TreeMap<>(Comparator.comparingInt(Slot::index));
        for (Entry entry : entries) {
            Slot slot = Layout.slotOf(entry.key());
            Optional<SlotState> state = SlotStateFormat.read(entry.value());
            if (state.isEmpty()) {
                return new Loaded.Corrupt(
                        StorageException.corrupt("the state of slot " + slot.index() + " fails its checksum"));
            }
            states.put(slot, state.get());
        }
        return new Loaded.Intact(states);
    }
}
