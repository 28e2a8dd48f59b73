package io.kadmos.dht.register.watch;

import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.LongConsumer;
import java.util.function.Predicate;

import io.kadmos.dht.id.Id;
import io.kadmos.dht.id.Key;
import io.kadmos.dht.message.KeyChanges;
import io.kadmos.dht.record.Bytes;
import io.kadmos.dht.record.HybridClock;
import io.kadmos.dht.record.KeyRange;
import io.kadmos.dht.record.Summary;
import io.kadmos.dht.register.KeyChange;
import io.kadmos.dht.register.RangePage.Found;
import io.kadmos.dht.register.Subscriber.End;
import io.kadmos.dht.register.WatchHandle;
import io.kadmos.dht.register.coordinator.RangeClient;
import io.kadmos.dht.register.coordinator.RegisterClient;
import io.kadmos.dht.register.coordinator.round.GatewayContext;

/**
 * Delivers key changes to subscribers. Each receives the latest state of every watched key, whichever nodes fail, join
 * or restart in the meantime (protocol.md R22). Idle while there are no subscribers. Event loop only.
 *
 * <p><b>Problem.</b> There is no log of all writes to follow. Each replica knows only what it has accepted itself, and
 * that may never be chosen.
 *
 * <p><b>Approach.</b> {@link Feeds} polls all nodes for their accepted records, and {@link UnconfirmedChanges} reports
 * those that are chosen, which this class passes on at once. Each tick also advances the common {@link Position}: the
 * timestamp up to which a quorum of every slot has reported everything, and from which a client can therefore resume.
 * If the feeds have a gap, or a subscriber is behind that position, {@link CatchUps} lists the keys that have changed.
 */
public final class Subscribers {

    /** A subscriber takes a few hundred bytes here. A caller that holds a connection for each has its own limit. */
    static final int MAX_SUBSCRIBERS = 1 << 16;

    private static final Duration TICK = Duration.ofMillis(500);
    /** A polling client returns within this time. */
    private static final Duration LINGERING = Duration.ofSeconds(10);
    /** After a longer gap, the change logs of nodes may lack rows that they received by state transfer. */
    private static final Duration MAX_BREAK = Duration.ofSeconds(10);
    /** How long a gateway waits for nodes that can still report all changes. */
    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    /** Another gateway's clock may be ahead of this one until the two exchange a message. */
    private static final Duration MAX_AHEAD = Duration.ofMinutes(1);
    /** Matches any timestamp. */
    private static final long EVER = Long.MAX_VALUE - 1;

    private final GatewayContext gateway;
    private final Duration rememberedFor;
    private final Subscriptions all = new Subscriptions();
    private final Set<Subscription> starting = new LinkedHashSet<>();
    private final UnconfirmedChanges heard;
    private final Feeds feeds;
    private final CatchUps catchUps;
    private final Position position = new Position();
    /** The timestamp up to which the nodes have reported all changes. Some of them may still be undecided. */
    private long reported;
    /** The uptime at which that was known, because HLC timestamps may not advance for a long time. */
    private Duration reportedAt = Duration.ZERO;
    private boolean isTicking;
    private boolean isWatching;
    private Duration busyAt = Duration.ZERO;
    private int left;

    /**
     * Watches keys through the gateway of these registers.
     *
     * @param forgetAfter how long tombstones are kept
     */
    public Subscribers(RegisterClient registers, RangeClient ranges, Duration forgetAfter) {
        this.gateway = registers.gateway();
        this.rememberedFor = forgetAfter.minus(forgetAfter.dividedBy(10));
        this.heard = new UnconfirmedChanges(registers, this::chosen);
        this.feeds = new Feeds(gateway, this::heard, heard::isBusy);
        this.catchUps = new CatchUps(registers, ranges, position, this::isForgotten);
    }

    /** Delivers the watched changes to a subscriber until it unsubscribes. */
    public void watch(Subscription subscription) {
        if (all.count() >= MAX_SUBSCRIBERS) {
            subscription.end(End.TOO_MANY);
            return;
        }
        if (subscription.since() != WatchHandle.NOW && (isForgotten(subscription.since())
                || isAhead(Math.max(subscription.since(), subscription.point().reached())))) {
            subscription.end(End.TOO_OLD);
            return;
        }
        all.add(subscription);
        starting.add(subscription);
        subscription.onLeaving(() -> leave(subscription));
        List<Bytes> wanted = Subscriptions.prefixes(subscription.keys());
        if (!isTicking || !wanted.stream().allMatch(feeds.watched()::cover)) {
            feeds.watch(all.prefixes());
        }
        if (!isTicking) {
            isTicking = true;
            tick();
        }
        goLive();
    }

    private void leave(Subscription subscription) {
        all.remove(subscription);
        starting.remove(subscription);
        left++;
    }

    /** Ends all subscriptions because the node is shutting down. */
    public void close() {
        endAll(End.CLOSED);
    }

    /** Ends the present subscriptions. */
    public void endAll(End cause) {
        all.all().forEach(each -> each.end(cause));
    }

    /** The number of subscribers. */
    public int count() {
        return all.count();
    }

    private boolean isForgotten(long since) {
        return gateway.clock().tick(gateway.loop().wallTime()) - since > HybridClock.span(rememberedFor);
    }

    /**
     * Whether a position is too far ahead of this node's clock. No node has reported this position yet, so changes
     * before it would be missed.
     */
    private boolean isAhead(long since) {
        return since - gateway.clock().latest() > HybridClock.span(MAX_AHEAD);
    }

    private void tick() {
        Duration now = gateway.loop().uptime();
        busyAt = all.count() > 0 ? now : busyAt;
        if (now.minus(busyAt).compareTo(LINGERING) > 0) {
            feeds.close();
            heard.clear();
            isTicking = false;
            isWatching = false;
            return;
        }
        if (left > all.count() && all.count() > 0) {
            left = 0;
            feeds.watch(all.prefixes());
        }
        feeds.refresh();
        goLive();
        if (isWatching && !catchUps.isCatchingUpAll()) {
            advance();
        }
        gateway.loop().schedule(TICK, this::tick);
    }

    /** Makes waiting subscribers live as soon as every write acknowledged from now on will be reported. */
    private void goLive() {
        if (starting.isEmpty() || !feeds.isComplete() || !isBegun()) {
            return;
        }
        List<Subscription> ready = List.copyOf(starting);
        starting.clear();
        ready.forEach(subscription -> {
            catchUps.add(subscription); // so it has a position when it is live
            subscription.live();
        });
    }

    /**
     * Whether watching has begun, after beginning it if the nodes have reported. The first subscriber receives no
     * earlier changes.
     */
    private boolean isBegun() {
        if (!isWatching) {
            long begin = feeds.reportedSince(EVER);
            if (begin > 0) {
                feeds.completion().accept(begin);
                reported = begin;
                reportedAt = gateway.loop().uptime();
                position.rise(begin); // regardless of undecided changes: the first subscriber is live from here on
                isWatching = true;
            }
        }
        return isWatching;
    }

    private void advance() {
        long reached = feeds.reportedSince(reported);
        boolean isLongBreak = reached - reported > HybridClock.span(MAX_BREAK);
        boolean isOverdue = gateway.loop().uptime().minus(reportedAt).compareTo(TIMEOUT) > 0;
        if (reached > reported && !isLongBreak) {
            reach(reached);
        } else if ((isLongBreak || isOverdue) && feeds.isComplete()) {
            catchUpAll();
        }
    }

    private void reach(long reading) {
        reported = Math.max(reported, reading);
        reportedAt = gateway.loop().uptime();
        position.rise(heard.oldest(reported));
    }

    /**
     * After a gap, sends all subscribers the state of all keys that changed during it. A subscriber that arrives in the
     * meantime is excluded: its keys may have changed while nobody watched them, so a page in flight may be older than
     * its own.
     */
    private void catchUpAll() {
        if (isForgotten(reported)) {
            all.all().forEach(each -> each.end(End.TOO_OLD));
            isWatching = false;
            return;
        }
        LongConsumer completion = feeds.completion();
        long now = feeds.reportedSince(EVER);
        if (now > 0) {
            List<KeyRange> ranges = feeds.watched().prefixes().stream()
                    .map(prefix -> new KeyRange(prefix, prefix, Bytes.EMPTY, 0)).toList();
            heard.markUncertain();
            Set<Subscription> present = Set.copyOf(all.all());
            long since = reported;
            catchUps.catchUpAll(ranges, since, change -> report(change, present::contains), this::holdBack, () -> {
                if (isForgotten(since)) { // a page has stalled, and may lack a delete
                    all.all().stream().filter(present::contains).forEach(each -> each.end(End.TOO_OLD));
                }
                completion.accept(now);
                reach(now);
            });
        }
    }

    /**
     * Makes the subscribers of a corrupt key fall behind. Only the subscribers of a corrupt key wait for it, each in a
     * catch-up of its own.
     */
    private void holdBack(Key corrupt) {
        for (Subscription subscription : all.of(corrupt)) {
            if (subscription.fallBehind()) {
                catchUps.add(subscription);
            }
        }
    }

    private void heard(Id node, KeyChanges changes) {
        heard.heard(node, changes, position.now());
        goLive();
    }

    private void chosen(Key key, Summary summary) {
        catchUps.overtake(key);
        report(KeyChange.of(key, summary.hasValue() ? Found.of(key, summary) : null,
                summary.header().version().isOfExpiry()), _ -> true);
    }

    private void report(KeyChange change, Predicate<Subscription> isConcerned) {
        all.of(change.key()).stream().filter(isConcerned).filter(subscription -> !subscription.report(change))
                .forEach(catchUps::add);
    }
}
