package io.kadmos.dht.storage;

import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

import io.kadmos.dht.id.Id;
import io.kadmos.dht.record.BootstrapRecord;
import io.kadmos.dht.record.Member;
import io.kadmos.dht.record.Slot;
import io.kadmos.dht.record.SlotState;
import io.kadmos.dht.runtime.Disk;
import io.kadmos.dht.runtime.Disk.Bounds;
import io.kadmos.dht.runtime.Disk.Scanned;

/** Determines before a node starts whether it shares its slots with other nodes. Writes nothing. Event loop only. */
public final class StoredMembers {

    private static final byte[] BOOTSTRAP_RECORD = Layout.metadataKey("formation");

    private StoredMembers() {}

    /**
     * Whether the current configuration of any slot has a member other than this node. Corrupt records count as absent
     * here; the start of the node reports them.
     */
    public static void hasOthers(Disk disk, Id self, Consumer<Boolean> result) {
        new SlotStates(disk).load(loaded -> {
            Map<Slot, SlotState> states = loaded instanceof SlotStates.Loaded.Intact(var intact) ? intact : Map.of();
            if (states.values().stream().anyMatch(state -> hasOthers(state.current().members(), self))) {
                result.accept(true);
                return;
            }
            // A slot without a stored state is still in its first configuration.
            disk.scan(BOOTSTRAP_RECORD, Layout.next(BOOTSTRAP_RECORD), Bounds.of(1),
                    scanned -> result.accept(bootstrapRecord(scanned)
                            .stream().anyMatch(first -> states.size() < first.slots().count()
                                    && hasOthers(first.members(), self))));
        });
    }

    private static List<BootstrapRecord> bootstrapRecord(Scanned scanned) {
        return scanned instanceof Scanned.Entries(var entries, _)
                ? entries.stream().flatMap(entry -> Checksum.verify(entry.value()).stream())
                        .map(MetadataFormat::readBootstrapRecord).toList()
                : List.of();
    }

    private static boolean hasOthers(List<Member> members, Id self) {
        return members.stream().anyMatch(member -> !member.node().equals(self));
    }
}
