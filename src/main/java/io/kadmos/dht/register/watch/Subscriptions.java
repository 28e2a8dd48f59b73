package io.kadmos.dht.register.watch;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.record.Bytes;
import io.kadmos.dht.record.KeyPrefixes;
import io.kadmos.dht.record.KeyRange;
import io.kadmos.dht.register.WatchedKeys;

/** All subscribers of this node, indexed by the keys that they watch. Event loop only. */
final class Subscriptions {

    private final Map<Key, Set<Subscription>> ofOneKey = new HashMap<>();
    private final Set<Subscription> ofRanges = new LinkedHashSet<>();
    private int count;

    void add(Subscription subscription) {
        switch (subscription.keys()) {
            case WatchedKeys.One(var key) ->
                ofOneKey.computeIfAbsent(key, _ -> new LinkedHashSet<>(2)).add(subscription);
            case WatchedKeys.Many _ -> ofRanges.add(subscription);
        }
        count++;
    }

    void remove(Subscription subscription) {
        switch (subscription.keys()) {
            case WatchedKeys.One(var key) -> ofOneKey.computeIfPresent(key, (_, subscribers) -> {
                subscribers.remove(subscription);
                return subscribers.isEmpty() ? null : subscribers;
            });
            case WatchedKeys.Many _ -> ofRanges.remove(subscription);
        }
        count--;
    }

    int count() {
        return count;
    }

    /** The subscribers that watch a key. */
    List<Subscription> of(Key key) {
        List<Subscription> found = new ArrayList<>(ofOneKey.getOrDefault(key, Set.of()));
        if (!ofRanges.isEmpty()) {
            Bytes point = Bytes.wrap(key.utf8());
            ofRanges.stream().filter(each -> watches(each, point)).forEach(found::add);
        }
        return found;
    }

    private static boolean watches(Subscription subscription, Bytes point) {
        return subscription.keys() instanceof WatchedKeys.Many(var ranges) && ranges.parts().stream()
                .anyMatch(part -> KeyRange.compare(part.from(), point) <= 0 && KeyRange.compare(point, part.end()) < 0);
    }

    List<Subscription> all() {
        List<Subscription> all = new ArrayList<>(ofRanges);
        ofOneKey.values().forEach(all::addAll);
        return all;
    }

    /** Prefixes that cover all watched keys. */
    KeyPrefixes prefixes() {
        List<Bytes> wanted = new ArrayList<>(ofOneKey.size());
        ofOneKey.keySet().forEach(key -> wanted.add(Bytes.wrap(key.utf8())));
        ofRanges.forEach(each -> wanted.addAll(prefixes(each.keys())));
        return KeyPrefixes.covering(wanted);
    }

    static List<Bytes> prefixes(WatchedKeys keys) {
        return switch (keys) {
            case WatchedKeys.One(var key) -> List.of(Bytes.wrap(key.utf8()));
            case WatchedKeys.Many(var ranges) -> ranges.parts().stream().map(KeyRange::prefix).toList();
        };
    }
}
