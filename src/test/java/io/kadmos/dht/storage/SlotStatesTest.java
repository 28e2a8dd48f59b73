package io.kadmos.dht.storage;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

import io.kadmos.dht.id.Id;
import io.kadmos.dht.record.BootstrapRecord;
import io.kadmos.dht.record.Decree;
import io.kadmos.dht.record.DiskId;
import io.kadmos.dht.record.Member;
import io.kadmos.dht.record.Slot;
import io.kadmos.dht.record.SlotSpace;
import io.kadmos.dht.record.SlotState;
import io.kadmos.dht.runtime.Disk.Edit;
import io.kadmos.dht.storage.SlotStates.Loaded;

class SlotStatesTest {

    private static final Member SELF = new Member(Id.ofNode("c", "a"), new DiskId(1, 2));
    private static final Slot SLOT = new Slot(7);
    private static final SlotState STATE = SlotState
            .first(new BootstrapRecord(List.of(SELF), 1, SlotSpace.DEFAULT).configuration(SLOT), SELF);

    private final ManualDisk disk = new ManualDisk();
    private final SlotStates states = new SlotStates(disk);

    @Test
    void loadsWhatItSaved() {
        Decree decree = new Decree(Decree.ballot(5, 6), List.of(SELF));
        Map<Slot, SlotState> saved = Map.of(SLOT, STATE, new Slot(8), STATE.promising(Decree.ballot(3, 4)),
                new Slot(9), STATE.accepting(decree));
        states.save(saved, () -> {});
        assertThat(load()).isEqualTo(new Loaded.Intact(saved));
    }

    @Test
    void aStateOfAnotherFormatStopsTheStart() {
        byte[] state = SlotStateFormat.write(STATE);
        state[0]++;
        Checksum.seal(state);
        disk.write(List.of(new Edit(Layout.slotState(SLOT), state)), () -> {});
        assertThat(load()).isInstanceOf(Loaded.Corrupt.class);
    }

    /** Restoring an earlier copy of the directory does not help, because other nodes have seen a later state. */
    @Test
    void aCorruptStateStopsTheStartAndSaysWhatToDo() {
        states.save(Map.of(SLOT, STATE), () -> {});
        disk.corrupt((char) Layout.slotState(SLOT)[0]);
        assertThat(load()).isInstanceOfSatisfying(Loaded.Corrupt.class, corrupt -> assertThat(corrupt.problem())
                .hasMessageContaining("slot 7").hasMessageContaining("empty the directory")
                .hasMessageNotContaining("restore"));
    }

    private Loaded load() {
        List<Loaded> loaded = new ArrayList<>();
        states.load(loaded::add);
        return loaded.getFirst();
    }
}
