package io.kadmos.dht.register.watch;

import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import java.util.stream.IntStream;

import io.kadmos.dht.call.Call;
import io.kadmos.dht.id.Id;
import io.kadmos.dht.message.KeyChanges;
import io.kadmos.dht.message.Request.WatchKeys;
import io.kadmos.dht.message.Response.KeysChanged;
import io.kadmos.dht.quorum.Votes;
import io.kadmos.dht.record.Configuration;
import io.kadmos.dht.record.KeyPrefixes;
import io.kadmos.dht.record.Member;
import io.kadmos.dht.record.Slot;
import io.kadmos.dht.register.coordinator.round.GatewayContext;
import io.kadmos.dht.rpc.CallResult;
import io.kadmos.dht.slot.Roster.Duty;

/**
 * Polls every node for its changes while there are subscribers, and tracks the timestamp up to which a majority of
 * every slot's members has reported all changes (protocol.md R22). Event loop only.
 */
final class Feeds {

    private static final Call CALL = Call.within(KeyChanges.HELD.plusSeconds(3));
    private static final Duration PAUSE = Duration.ofMillis(250);

    private final GatewayContext gateway;
    private final BiConsumer<Id, KeyChanges> reported;
    private final BooleanSupplier isBusy;
    private final Map<Id, Feed> feeds = new LinkedHashMap<>();
    private KeyPrefixes watched = KeyPrefixes.NONE;
    /** The version of the watched key set, incremented whenever the set grows. */
    private int interest;
    private boolean isOpen;

    /**
     * @param reported receives the changes that a node reports
     * @param isBusy whether the backlog is so large that polling should pause
     */
    Feeds(GatewayContext gateway, BiConsumer<Id, KeyChanges> reported, BooleanSupplier isBusy) {
        this.gateway = gateway;
        this.reported = reported;
        this.isBusy = isBusy;
    }

    /** What the nodes are asked for. */
    KeyPrefixes watched() {
        return watched;
    }

    /** Asks for changes of these keys from now on. */
    void watch(KeyPrefixes keys) {
        boolean isMore = !keys.prefixes().stream().allMatch(watched::cover);
        watched = keys;
        isOpen = true;
        if (isMore) {
            interest++;
            new LinkedHashMap<>(feeds).forEach(this::ask);
        }
        refresh();
    }

    /** Starts polling nodes that have begun to serve slots, and stops polling nodes that serve none. */
    void refresh() {
        Set<Id> nodes = gateway.table().roster().ofNodes().keySet();
        feeds.keySet().retainAll(nodes);
        nodes.stream().filter(node -> !feeds.containsKey(node)).forEach(node -> {
            Feed feed = new Feed();
            feeds.put(node, feed);
            ask(node, feed);
        });
    }

    /** Stops polling. */
    void close() {
        isOpen = false;
        feeds.clear();
        watched = KeyPrefixes.NONE;
    }

    private void ask(Id node, Feed feed) {
        Duty duty = gateway.table().roster().ofNodes().get(node);
        if (duty == null) {
            feeds.remove(node, feed); // if the node serves slots again, a refresh resumes polling
            return;
        }
        int request = feed.ask();
        int asking = interest;
        gateway.members().ask(duty.member(), new WatchKeys(feed.heard(), watched, duty.digest()), CALL, result -> {
            if (feeds.get(node) != feed) {
                return;
            }
            boolean identifiesItself = result instanceof CallResult.Responded(KeysChanged _, _);
            if (result instanceof CallResult.Responded(KeysChanged(var changes), _)) {
                feed.onResponse(changes, duty, asking);
                reported.accept(node, changes);
            }
            if (isOpen && feed.isLast(request)) {
                if (identifiesItself && !isBusy.getAsBoolean()) {
                    ask(node, feed);
                } else {
                    gateway.loop().schedule(PAUSE, () -> askAgain(node, feed, request));
                }
            }
        });
    }

    private void askAgain(Id node, Feed feed, int request) {
        if (isOpen && feeds.get(node) == feed && feed.isLast(request)) {
            ask(node, feed);
        }
    }

    /** Whether every write acknowledged from now on will be reported, because a quorum of each slot has a feed. */
    boolean isComplete() {
        Collection<Duty> duties = gateway.table().roster().duties();
        if (!duties.isEmpty() && duties.stream().allMatch(this::coversAllSlots)) {
            return true;
        }
        List<Configuration> slots = gateway.table().configurations();
        return !slots.isEmpty() && IntStream.range(0, slots.size()).allMatch(slot -> Votes.cast(slots.get(slot),
                member -> servingFeed(member, new Slot(slot), slots.get(slot)).filter(feed -> feed.coversKeys(interest))
                        .isPresent())
                .isWon());
    }

    private boolean coversAllSlots(Duty duty) {
        Feed feed = feeds.get(duty.member().node());
        return feed != null && feed.coversAllSlots(interest, duty);
    }

    /**
     * The timestamp up to which a quorum of each slot has reported all changes since the given one; 0 if some may be
     * missing.
     */
    long reportedSince(long reading) {
        List<Configuration> slots = gateway.table().configurations();
        return IntStream.range(0, slots.size()).mapToLong(slot -> {
            Configuration configuration = slots.get(slot);
            long[] reported = configuration.members().stream().mapToLong(member -> servingFeed(member, new Slot(slot),
                    configuration).map(feed -> feed.reported(reading)).orElse(0L)).sorted().toArray();
            return reported[reported.length - configuration.quorum()];
        }).min().orElse(0);
    }

    private Optional<Feed> servingFeed(Member member, Slot slot, Configuration configuration) {
        return Optional.ofNullable(feeds.get(member.node()))
                .filter(feed -> feed.serves(slot, configuration.epoch()));
    }

    /**
     * Returns a callback for when all changes from a timestamp until now have been obtained in another way. The feeds
     * then count as complete, unless one has restarted in the meantime.
     */
    LongConsumer completion() {
        Map<Feed, Integer> beginnings = new HashMap<>();
        feeds.values().forEach(feed -> beginnings.put(feed, feed.beginnings()));
        return reading -> beginnings.forEach((feed, count) -> {
            if (feed.beginnings() == count) {
                feed.completeSince(reading);
            }
        });
    }
}
