package io.kadmos.dht.slot.transfer;

import java.util.List;
import java.util.Optional;

import io.kadmos.dht.id.Id;
import io.kadmos.dht.message.Response.StateTransferPage;
import io.kadmos.dht.record.ClosedTimestamp;
import io.kadmos.dht.record.Configuration;
import io.kadmos.dht.record.DiskId;
import io.kadmos.dht.record.Member;

/** A member that stays has missed a write, so its fingerprint equals only that of its own page (protocol.md T13). */
public final class EqualToItself {

    private EqualToItself() {}

    /** Whether it would activate without the write. */
    public static Optional<Boolean> activates(long seed) {
        Member third = new Member(Id.ofNode("c", "third"), new DiskId(3, 3));
        SourceFingerprints fingerprints = new SourceFingerprints(
                new Configuration(1, List.of(LoneReplica.SELF, LoneReplica.OTHER, third)), 2);
        fingerprints.add(LoneReplica.SELF, page(seed));
        fingerprints.add(LoneReplica.OTHER, page(~seed));
        return Optional.of(fingerprints.areSealedWith(seed));
    }

    private static StateTransferPage page(long fingerprint) {
        return new StateTransferPage(false, List.of(), List.of(), false, ClosedTimestamp.NONE, fingerprint);
    }
}
