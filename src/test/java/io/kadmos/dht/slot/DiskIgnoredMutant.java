package io.kadmos.dht.slot;

import io.kadmos.dht.call.Call;
import io.kadmos.dht.record.Configuration;
import io.kadmos.dht.record.DiskId;
import io.kadmos.dht.record.Member;
import io.kadmos.dht.record.SlotState;

/** Mutant: a node with a new disk serves the slots of its old disk, without consulting any verifier. */
public final class DiskIgnoredMutant {

    private DiskIgnoredMutant() {}

    /** The state of a slot as if the node had its old disk. */
    public static SlotState first(Configuration configuration, Member self) {
        Member old = configuration.members().stream().filter(member -> member.node().equals(self.node())).findFirst()
                .orElse(self);
        return SlotState.first(configuration, old);
    }

    /** Counts the vote of a node whichever disk it has. */
    public static Call forVoteOf(Call call, DiskId disk) {
        return call;
    }

    /** Trusts the disk without confirmation from any verifier. */
    public static boolean covers(DiskTrust trust, Configuration configuration) {
        return !trust.isRolledBack();
    }
}
