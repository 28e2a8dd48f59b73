package io.kadmos.dht.register.watch;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongPredicate;

import io.kadmos.dht.call.Call;
import io.kadmos.dht.id.Key;
import io.kadmos.dht.record.Bytes;
import io.kadmos.dht.record.ChangePoint;
import io.kadmos.dht.record.HybridClock;
import io.kadmos.dht.record.KeyRange;
import io.kadmos.dht.record.KeyRanges;
import io.kadmos.dht.register.KeyChange;
import io.kadmos.dht.register.RangePage.Found;
import io.kadmos.dht.register.Read;
import io.kadmos.dht.register.Subscriber.End;
import io.kadmos.dht.register.WatchHandle;
import io.kadmos.dht.register.WatchedKeys;
import io.kadmos.dht.register.coordinator.RangeClient;
import io.kadmos.dht.register.coordinator.RegisterClient;
import io.kadmos.dht.runtime.EventLoop;

/**
 * Brings subscribers up to the common position: those that reconnect or were not ready, and all of them after a gap in
 * the feeds (protocol.md R22). Only a few catch up at once and the rest wait, but all receive live changes in the
 * meantime. A subscriber that is not ready yields its turn. Event loop only.
 */
final class CatchUps {

    private static final int MAX_CONCURRENT_CATCH_UPS = 8;
    private static final Call CALL = Call.within(Duration.ofSeconds(5));
    private static final Duration PAUSE = Duration.ofMillis(500);

    private final RegisterClient registers;
    private final RangeClient ranges;
    private final EventLoop loop;
    private final Position position;
    private final LongPredicate isForgotten;
    private final Queue<Runnable> waiting = new ArrayDeque<>();
    private int running;
    private boolean isCatchingUpAll;
    private final Set<Key> overtaken = new HashSet<>();

    /**
     * @param position the common position of the subscribers that have caught up
     * @param isForgotten whether tombstones written since an HLC timestamp may have been removed
     */
    CatchUps(RegisterClient registers, RangeClient ranges, Position position, LongPredicate isForgotten) {
        this.registers = registers;
        this.ranges = ranges;
        this.loop = registers.gateway().loop();
        this.position = position;
        this.isForgotten = isForgotten;
    }

    /** Brings a live subscriber up to the common position. */
    void add(Subscription subscription) {
        if (subscription.since() == WatchHandle.NOW) {
            subscription.caughtUp(position);
        } else {
            await(() -> begin(subscription));
        }
    }

    private void await(Runnable turn) {
        waiting.add(turn);
        next();
    }

    private void next() {
        while (running < MAX_CONCURRENT_CATCH_UPS && !waiting.isEmpty()) {
            running++;
            waiting.remove().run();
        }
    }

    private void giveTurn() {
        running--;
        loop.execute(this::next);
    }

    private void begin(Subscription subscription) {
        OfOne catchingUp = new OfOne(subscription, position.now());
        if (!catchingUp.isListening()) {
            catchingUp.ended();
            return;
        }
        if (!catchingUp.isReady(() -> begin(subscription))) {
            return;
        }
        subscription.catchUpBegins();
        switch (subscription.keys()) {
            case WatchedKeys.One(var key) -> read(catchingUp, key);
            case WatchedKeys.Many(var wanted) -> {
                KeyRanges parts = new KeyRanges(wanted.parts().stream()
                        .map(part -> new KeyRange(part.prefix(), part.from(), Bytes.EMPTY, 0)).toList());
                Bytes cursor = subscription.point().cursor();
                catchingUp.skipped = before(parts, cursor);
                catchingUp.beginPass(parts.from(cursor).parts());
            }
        }
    }

    /** The keys that an interrupted catch-up had delivered. They may have changed since. */
    static List<KeyRange> before(KeyRanges wanted, Bytes cursor) {
        return wanted.parts().stream().map(part -> part.before(cursor)).filter(part -> !part.isEmpty()).toList();
    }

    /**
     * Catches up on one key by reading it. Reading a single key is cheaper than asking all nodes whether it changed.
     */
    private void read(OfOne catchingUp, Key key) {
        if (!catchingUp.isListening()) {
            catchingUp.ended();
            return;
        }
        if (!catchingUp.isReady(() -> read(catchingUp, key))) {
            return;
        }
        catchingUp.pageBegins();
        registers.read(key, CALL, outcome -> {
            if (outcome instanceof Read(var value)) {
                catchingUp.report(KeyChange.of(key, value.map(held -> Found.of(key, held)).orElse(null),
                        false));
                catchingUp.ended();
            } else {
                catchingUp.pause(() -> read(catchingUp, key));
            }
        });
    }

    /**
     * The catch-up of one subscriber. If it continues an interrupted one, a first pass lists the keys from the cursor
     * on, and a second pass the keys before the cursor, since the position that they had reached.
     */
    private final class OfOne implements CatchUp.Listener {

        private final Subscription subscription;
        private final long began;
        /** The keys of the second pass, until it begins. */
        private List<KeyRange> skipped = List.of();
        private boolean isInPass;
        /** The cursor must not pass a corrupt key, which is delivered out of order. */
        private boolean hasMetCorruptKey;

        /**
         * @param began all changes up to this timestamp will be delivered
         */
        private OfOne(Subscription subscription, long began) {
            this.subscription = subscription;
            this.began = began;
        }

        private void beginPass(List<KeyRange> wanted) {
            isInPass = true;
            subscription.passBegins(began);
            start(wanted, subscription.since(), this);
        }

        /**
         * Whether the subscription still runs, after ending one whose position is too old. A slow subscriber may take
         * longer than nodes keep tombstones.
         */
        @Override
        public boolean isListening() {
            if (!subscription.isOver() && isForgotten.test(subscription.since())) {
                subscription.end(End.TOO_OLD);
            }
            return !subscription.isOver();
        }

        @Override
        public boolean isReady(Runnable proceed) {
            if (subscription.isReady()) {
                return true;
            }
            pause(proceed);
            return false;
        }

        @Override
        public boolean reportCorrupt(Key key) {
            hasMetCorruptKey = true;
            subscription.forgetProgress();
            return true;
        }

        /**
         * Pauses, and then continues or begins again. Neither the changes that were dropped nor those of a second pass
         * may wait for a corrupt key.
         */
        @Override
        public void retryLater(Runnable proceed) {
            pause(subscription.isBehind() || !skipped.isEmpty() ? () -> begin(subscription) : proceed);
        }

        private void pause(Runnable proceed) {
            loop.schedule(PAUSE, () -> await(proceed));
            giveTurn();
        }

        @Override
        public void pageBegins() {
            subscription.pageBegins();
        }

        @Override
        public void report(KeyChange change) {
            subscription.deliverEarlier(change,
                    isInPass && !hasMetCorruptKey ? KeyRange.justAfter(change.key()) : Bytes.EMPTY);
        }

        @Override
        public void passed(Bytes point) {
            if (!hasMetCorruptKey) {
                subscription.advanceTo(point);
            }
        }

        @Override
        public void ended() {
            if (!subscription.isOver() && !skipped.isEmpty()) {
                List<KeyRange> second = skipped;
                skipped = List.of();
                subscription.passEnds();
                beginPass(second);
                return;
            }
            if (!subscription.isOver() && subscription.isStillBehind(began)) {
                waiting.add(() -> begin(subscription));
            } else {
                subscription.caughtUp(position);
            }
            giveTurn();
        }
    }

    boolean isCatchingUpAll() {
        return isCatchingUpAll;
    }

    /** Notes that a change was delivered live, so that the page's older entry for the key is skipped. */
    void overtake(Key key) {
        if (isCatchingUpAll) {
            overtaken.add(key);
        }
    }

    /**
     * Reports the state of all keys in some ranges that changed since an HLC timestamp, then signals completion. The
     * report is incomplete if the timestamp is forgotten by then.
     */
    void catchUpAll(Collection<KeyRange> wanted, long since, Consumer<KeyChange> reported, Consumer<Key> corrupt,
            Runnable done) {
        isCatchingUpAll = true;
        start(wanted, since, new CatchUp.Listener() {
            @Override
            public boolean isListening() {
                return !isForgotten.test(since);
            }

            @Override
            public boolean isReady(Runnable proceed) {
                return true; // readiness is checked per subscriber
            }

            @Override
            public boolean reportCorrupt(Key key) {
                corrupt.accept(key);
                return false;
            }

            @Override
            public void retryLater(Runnable proceed) {
                loop.schedule(PAUSE, proceed);
            }

            @Override
            public void pageBegins() {
                overtaken.clear();
            }

            @Override
            public void report(KeyChange change) {
                if (!overtaken.contains(change.key())) {
                    reported.accept(change);
                }
            }

            @Override
            public void passed(Bytes point) {
                // The subscribers keep their common position until the end.
            }

            @Override
            public void ended() {
                isCatchingUpAll = false;
                overtaken.clear();
                done.run();
            }
        });
    }

    private void start(Collection<KeyRange> wanted, long since, CatchUp.Listener listener) {
        long margin = HybridClock.span(ChangePoint.LATENESS);
        new CatchUp(ranges, loop, wanted, Math.max(1, since - margin), listener).start();
    }
}
