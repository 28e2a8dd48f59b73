package io.kadmos.dht.register.upkeep;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

import io.kadmos.dht.record.Slot;
import io.kadmos.dht.record.SlotEpoch;
import io.kadmos.dht.register.upkeep.ForgetTimer.Moment;
import io.kadmos.dht.runtime.Disk;
import io.kadmos.dht.slot.SlotContext;

/**
 * Drops tombstones of older epochs from a slot that this node has served for {@code forget-after} in its current epoch
 * (protocol.md G1 to G4). By then, no retry of the delete is expected, and no subscriber resumes from a position before
 * it. An absent key counts as accepted at the epoch floor, which outranks every delayed write, so a deleted value stays
 * deleted. A tombstone of the current epoch is never dropped. Event loop only.
 */
public final class TombstoneCollection {

    /**
     * After {@code renew-after}, one tombstone in this many rows justifies a new epoch. A new epoch pauses the slot,
     * and reads of its older records need all members until it is confirmed (protocol.md R9, R34).
     */
    private static final int ROWS_PER_TOMBSTONE = 4;
    /** The approximate disk space of a tombstone and its index entry. */
    private static final int TOMBSTONE_BYTES = 256;
    /** Tombstones that take less than this fraction of the used space are not worth new epochs. */
    private static final int NEGLIGIBLE_FRACTION = 100;

    private final SlotContext context;
    private final ForgetTimer timer;
    private final OldTombstones tombstones;
    private final Map<Slot, Moment> activatedAt = new HashMap<>();
    private Moment started = new Moment(Duration.ZERO, 0);

    /** Collects in the rows of this node. */
    public TombstoneCollection(SlotContext context) {
        this.context = context;
        this.timer = new ForgetTimer(context);
        this.tombstones = new OldTombstones(context.table(), context.rows(), context.loop());
    }

    /**
     * Collects, after {@code forget-after}, in the slots that earlier starts of this node made active. Nothing more
     * happens once the loop has ended.
     */
    public void start() {
        started = timer.now();
        timer.whenOld(started, () -> context.table().served().stream()
                .filter(slot -> !activatedAt.containsKey(slot)).forEach(this::forgetAll));
    }

    /** Schedules the removal of the older epochs' tombstones, {@code forget-after} after a slot has become active. */
    public void activated(Slot slot) {
        Moment now = timer.now();
        activatedAt.put(slot, now);
        timer.whenOld(now, () -> {
            if (now.equals(activatedAt.get(slot))) {
                forgetAll(slot);
            }
        });
    }

    private void forgetAll(Slot slot) {
        context.table().configuration(slot)
                .ifPresent(newest -> tombstones.forgetAll(new SlotEpoch(slot, newest.epoch())));
    }

    /**
     * Whether a slot should begin a new epoch to get rid of its tombstones: it has been active for
     * {@code forget-after}, and it has more tombstones than the limit, or they are a real share of its rows after
     * {@code renew-after}, or the node needs their space. A slot that is waiting to drop tombstones keeps its epoch,
     * because a new one would restart the waiting time.
     */
    public boolean wantsNewEpoch(Slot slot) {
        int count = context.rows().tombstones(slot);
        if (count == 0) {
            return false;
        }
        Moment activated = activatedAt.getOrDefault(slot, started);
        boolean isLongActive = !timer.left(activated).isPositive();
        Duration active = context.loop().uptime().minus(activated.uptime());
        boolean isOld = active.compareTo(context.settings().renewAfter()) > 0;
        boolean areMany = (long) count * ROWS_PER_TOMBSTONE >= context.rows().count(slot);
        // Within the reserve, the records of an older epoch cannot be written again, so the gain must be large.
        boolean isUrgent = (areMany || context.rows().hasSpaceForAnyRecord()) && needsTheirSpace();
        return isLongActive && !tombstones.isPending(slot)
                && (count > context.settings().tombstoneLimit() || (isOld && areMany) || isUrgent);
    }

    /** Judges all slots together, because thousands of slots with a few tombstones each can fill a small volume. */
    private boolean needsTheirSpace() {
        long count = context.rows().tombstones();
        Disk.Usage usage = context.rows().usage();
        return count > context.settings().tombstoneLimit()
                && count * TOMBSTONE_BYTES > Math.max(usage.freeBytes() / 2, usage.usedBytes() / NEGLIGIBLE_FRACTION);
    }
}
