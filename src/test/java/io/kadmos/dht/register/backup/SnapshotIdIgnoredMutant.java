package io.kadmos.dht.register.backup;

import java.util.Optional;

import io.kadmos.dht.runtime.Disk;
import io.kadmos.dht.slot.SlotContext;
import io.kadmos.dht.storage.StoredSnapshot;
import io.kadmos.simulation.mutants.Private;

/** Mutant: a node that has lost a snapshot serves its current rows. */
final class SnapshotIdIgnoredMutant {

    private SnapshotIdIgnoredMutant() {}

    static Optional<StoredSnapshot> find(SnapshotServer server, long number) {
        return server.find(number).or(() -> Optional.of(new StoredSnapshot(
                ((Disk) Private.get(server, "disk")).snapshot(),
                ((SlotContext) Private.get(server, "context")).rows())));
    }
}
