package io.kadmos.dht.register.coordinator.listing;

import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.record.KeyEntry;
import io.kadmos.dht.register.FailureCause;
import io.kadmos.dht.register.ListingDetail;
import io.kadmos.dht.register.NotApplied;
import io.kadmos.dht.register.RangePage.Found;
import io.kadmos.dht.register.Read;
import io.kadmos.dht.register.ReadOutcome;
import io.kadmos.dht.register.coordinator.round.Deadline;

/**
 * Reads the keys that a listing cannot decide, a few at a time, and keeps only what the listing returns.
 * It calls its listener once. Event loop only.
 */
final class KeysToRead {

    /** Enough to share disk syncs, but few compared with client requests. */
    private static final int MAX_CONCURRENT_KEYS = 32;

    private final RangeContext context;
    private final ListingDetail detail;
    private final Deadline deadline;
    private final Consumer<Map<Key, Resolution>> done;
    private final Map<Key, Resolution> replies = new HashMap<>();
    private int open;

    /** The result of reading a key. */
    sealed interface Resolution {

        /** The key has a value, or none. */
        record Known(Optional<Found> value) implements Resolution {}

        /** The read failed. */
        record Unknown(FailureCause reason) implements Resolution {}
    }

    KeysToRead(RangeContext context, ListingDetail detail, Deadline deadline, Consumer<Map<Key, Resolution>> done) {
        this.context = context;
        this.detail = detail;
        this.deadline = deadline;
        this.done = done;
    }

    void read(List<Key> keys) {
        open = keys.size();
        if (keys.isEmpty()) {
            done.accept(replies);
            return;
        }
        Iterator<Key> left = keys.iterator();
        for (int i = 0; i < Math.min(MAX_CONCURRENT_KEYS, keys.size()); i++) {
            readNext(left);
        }
    }

    /**
     * Reads the next key, if there is one. Each read continues in a new event loop task, since a read may complete
     * before its method returns.
     */
    private void readNext(Iterator<Key> left) {
        if (left.hasNext()) {
            Key key = left.next();
            context.reader().read(key, deadline, outcome -> {
                replies.put(key, reply(key, outcome));
                context.gateway().loop().execute(() -> readNext(left));
                if (--open == 0) {
                    done.accept(replies);
                }
            });
        }
    }

    private Resolution reply(Key key, ReadOutcome outcome) {
        return switch (outcome) {
            case NotApplied(var reason) -> new Resolution.Unknown(reason);
            case Read(var value) -> new Resolution.Known(value.map(held -> found(key, held)));
        };
    }

    private Found found(Key key, Read.Value value) {
        boolean keepsBody = detail == ListingDetail.SMALL_VALUES && KeyEntry.isListable(value.body());
        return Found.of(key, value).with(keepsBody ? value.body() : null);
    }
}
