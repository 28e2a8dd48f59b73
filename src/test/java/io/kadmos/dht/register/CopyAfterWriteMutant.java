package io.kadmos.dht.register;

import java.util.Optional;

/** Mutant: a value is archived after it was replaced. */
final class CopyAfterWriteMutant {

    private CopyAfterWriteMutant() {}

    static void replace(ArchivingWrite write, Read.Value value, int attempts) {
        new ArchivingWrite(write.steps(), write.conditions(),
                outcome -> write.steps().archive(value, _ -> write.done().accept(outcome)))
                .write(Optional.of(value.version()), attempts);
    }
}
