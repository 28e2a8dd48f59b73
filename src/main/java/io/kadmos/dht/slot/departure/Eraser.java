package io.kadmos.dht.slot.departure;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.message.Response;
import io.kadmos.dht.record.ReplicaState;
import io.kadmos.dht.record.Slot;
import io.kadmos.dht.slot.SlotContext;
import io.kadmos.dht.storage.Listing;

/**
 * Erases the rows of slots in which this node has no part (protocol.md T10), and spares them if it has one again. It
 * takes one slot after the other, and one page when the page before is erased: each row is read first, and the reads of
 * clients wait behind those. Event loop only.
 */
final class Eraser {

    private final SlotContext context;
    private final Predicate<Slot> isKept;
    /** The first one is being erased. */
    private final SequencedSet<Slot> slots = new LinkedHashSet<>();
    /** How many rows of the present page are not read yet. */
    private int unread;

    /** @param isKept whether the rows of a slot stay although this node has no part in it (protocol.md T9, T11) */
    Eraser(SlotContext context, Predicate<Slot> isKept) {
        this.context = context;
        this.isKept = isKept;
    }

    /** Erases the rows of a slot when its turn has come. */
    void erase(Slot slot) {
        if (slots.add(slot) && slots.size() == 1) {
            eraseBehind(slot, null);
        }
    }

    private void eraseBehind(Slot slot, @Nullable Key after) {
        context.rows().list(slot, after, Response.Rows.MAX_ROWS, found -> {
            Listing page = found.orElse(Listing.NOTHING);
            List<Key> keys = new ArrayList<>(page.damaged());
            page.items().forEach(item -> keys.add(item.key()));
            unread = keys.size();
            if (keys.isEmpty()) {
                goOn(slot, page);
            }
            keys.forEach(key -> context.rows().load(slot, key, row -> {
                if (isUseless(slot)) {
                    context.rows().erase(row);
                }
                if (--unread == 0) {
                    goOn(slot, page);
                }
            }));
        });
    }

    private void goOn(Slot slot, Listing page) {
        context.loop().execute(() -> {
            if (page.more() && isUseless(slot)) {
                eraseBehind(slot, page.last());
                return;
            }
            slots.remove(slot);
            if (!slots.isEmpty()) {
                eraseBehind(slots.getFirst(), null);
            }
        });
    }

    private boolean isUseless(Slot slot) {
        return !isKept.test(slot) && context.table().state(slot)
                .filter(state -> state.replica() == ReplicaState.INACTIVE && !state.current().contains(context.self()))
                .isPresent();
    }
}
