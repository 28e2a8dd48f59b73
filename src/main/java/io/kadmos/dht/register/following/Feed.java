package io.kadmos.dht.register.following;

import java.util.List;
import java.util.Map;

import io.kadmos.dht.message.KeyChanges;
import io.kadmos.dht.record.ChangePoint;
import io.kadmos.dht.record.Slot;
import io.kadmos.dht.record.SlotEpoch;
import io.kadmos.dht.slot.Roster;
import io.kadmos.dht.slot.Roster.Duty;

/**
 * What one node has told about its changes: all of them from one clock reading until another one, for the slots that it
 * serves (protocol.md R22). Event loop only.
 */
final class Feed {

    private static final long NEVER = Long.MAX_VALUE;

    private ChangePoint heard = ChangePoint.NONE;
    private long from = NEVER;
    private long until;
    private Map<Slot, Integer> epochs = Map.of();
    private int beginnings;
    private int interest;
    private int questions;

    /** What the node is asked for next lies behind this point. */
    ChangePoint heard() {
        return heard;
    }

    /** Takes an answer to a question that stood for an interest of the followers. */
    void take(KeyChanges changes, Duty asked, int asking) {
        if (asking < interest) {
            return; // it is late, and passes over changes of keys that are followed by now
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

    /** Notes that the node is asked. Returns the number of the question. */
    int ask() {
        return ++questions;
    }

    /** Whether no later question was asked since. */
    boolean isLast(int question) {
        return question == questions;
    }

    /** Whether the node tells what interests the followers, in all slots that it should serve. */
    boolean tellsAll(int wanted, Duty duty) {
        return tells(wanted) && epochs.equals(duty.epochs());
    }

    /** Whether the node tells what interests the followers. */
    boolean tells(int wanted) {
        return interest >= wanted && until > 0;
    }

    /** Whether the node speaks for a slot in an epoch. */
    boolean speaksFor(Slot slot, int epoch) {
        Integer served = epochs.get(slot);
        return served != null && served == epoch;
    }

    /** Up to where the node has told all changes since a clock reading; 0 if some may be missing. */
    long told(long since) {
        return from <= since ? until : 0;
    }

    /** How often the node began to tell, because it had forgotten changes. */
    int beginnings() {
        return beginnings;
    }

    /** Changes that are missing were heard of in another way. */
    void completeSince(long reading) {
        from = Math.min(from, reading);
    }
}
