package io.kadmos.dht.storage;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

import io.kadmos.dht.record.Ballot;
import io.kadmos.dht.record.BootstrapRecord;
import io.kadmos.dht.record.Configuration;
import io.kadmos.dht.record.Member;
import io.kadmos.dht.record.Slot;
import io.kadmos.dht.record.SlotEpoch;

/**
 * The slots in which every other member has once had this replica's digest, while both were active in the current
 * epoch. An active replica gains no record of an older epoch, so all members began the epoch with each such record
 * that this replica still holds (protocol.md R34). A restart forgets this. Event loop only.
 */
public final class ConfirmedSlots {

    private final Map<Slot, Progress> slots = new HashMap<>();
    private long confirmations;

    private static final class Progress {

        private final int epoch;
        private final List<Member> awaited;
        private long confirmedAt = Long.MAX_VALUE;

        private Progress(Configuration configuration) {
            this.epoch = configuration.epoch();
            this.awaited = new ArrayList<>(configuration.members());
        }
    }

    /** Whether a slot may have older records, and a member has yet to show an equal digest. */
    public boolean awaits(SlotEpoch where, Member member) {
        Progress progress = progress(where);
        return where.epoch() != BootstrapRecord.EPOCH && (progress == null || progress.awaited.contains(member));
    }

    /**
     * Notes that a member, which may be this replica, has had this replica's digest in the slot's current
     * configuration.
     */
    public void wasEqual(Slot slot, Configuration current, Member member) {
        Progress progress = progress(new SlotEpoch(slot, current.epoch()));
        if (progress == null) {
            progress = new Progress(current);
            slots.put(slot, progress);
        }
        if (progress.awaited.remove(member) && progress.awaited.isEmpty()) {
            progress.confirmedAt = ++confirmations;
        }
    }

    /** A moment for {@link #confirms}. */
    public long now() {
        return confirmations;
    }

    /**
     * Whether all members began an epoch with a record.
     *
     * @param heldAt this replica held the record at this moment or later; a later confirmation proves nothing, because
     *     the record may have been replaced in between
     */
    public boolean confirms(SlotEpoch where, Ballot accepted, long heldAt) {
        Progress progress = accepted.epoch() == where.epoch() ? null : progress(where);
        return progress != null && progress.confirmedAt <= heldAt;
    }

    private @Nullable Progress progress(SlotEpoch where) {
        Progress progress = slots.get(where.slot());
        return progress != null && progress.epoch == where.epoch() ? progress : null;
    }
}
