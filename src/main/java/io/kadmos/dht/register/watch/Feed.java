package io.kadmos.dht.register.watch;

import java.util.List;
import java.util.Map;

import io.kadmos.dht.message.KeyChanges;
import io.kadmos.dht.record.ChangePoint;
import io.kadmos.dht.record.Slot;
import io.kadmos.dht.record.SlotEpoch;
import io.kadmos.dht.slot.Roster;
import io.kadmos.dht.slot.Roster.Duty;

/**
 * The progress of one node's change feed: the node has reported all changes between two HLC timestamps, for the slots
 * that it serves (protocol.md R22). Event loop only.
 */
final class Feed {

    private static final long NEVER = Long.MAX_VALUE;

    private ChangePoint heard = ChangePoint.NONE;
    private long from = NEVER;
    private long until;
    private Map<Slot, Integer> epochs = Map.of();
    private int beginnings;
    private int interest;
    private int requests;

    /** The next request asks for changes after this point. */
    ChangePoint heard() {
        return heard;
    }

    /** Processes the response to a request that was sent for a given version of the watched key set. */
    void onResponse(KeyChanges changes, Duty asked, int asking) {
        if (asking < interest) {
            return; // the response is late and skips changes of keys that are now watched
        }
        if (!changes.continues()) {
            from = NEVER;
            beginnings++;
        }
        boolean isOlder = changes.upTo().log() == heard.log() && changes.upTo().number() < heard.number();
        heard = isOlder ? heard : changes.upTo();
        interest = asking;
        if (changes.until() > 0) {
            from = Math.min(from, changes.until());
            until = Math.max(until, changes.until());
            List<SlotEpoch> served = changes.served();
            epochs = served == null ? asked.epochs() : Roster.epochs(served);
        }
    }

    /** Records a new request to the node and returns its number. */
    int ask() {
        return ++requests;
    }

    /** Whether this is the latest request. */
    boolean isLast(int request) {
        return request == requests;
    }

    /** Whether the feed covers the watched keys in all slots that the node should serve. */
    boolean coversAllSlots(int wanted, Duty duty) {
        return coversKeys(wanted) && epochs.equals(duty.epochs());
    }

    /** Whether the feed covers the watched keys. */
    boolean coversKeys(int wanted) {
        return interest >= wanted && until > 0;
    }

    /** Whether the feed covers a slot in an epoch. */
    boolean serves(Slot slot, int epoch) {
        Integer served = epochs.get(slot);
        return served != null && served == epoch;
    }

    /** The timestamp up to which the node has reported all changes since {@code since}; 0 if some may be missing. */
    long reported(long since) {
        return from <= since ? until : 0;
    }

    /** How often the feed has restarted because the node no longer had the requested changes. */
    int beginnings() {
        return beginnings;
    }

    /** Records that the missing changes were obtained in another way. */
    void completeSince(long reading) {
        from = Math.min(from, reading);
    }
}
