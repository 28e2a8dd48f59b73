package io.kadmos.dht.register.following;

import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.register.Followed;
import io.kadmos.dht.register.Follower;
import io.kadmos.dht.register.Follower.End;
import io.kadmos.dht.register.Following;
import io.kadmos.dht.register.KeyChange;
import io.kadmos.dht.runtime.EventLoop;

/**
 * One follower of this node, what it follows, and from where it can go on. Event loop only, but for the methods of
 * {@link Following}.
 */
public final class Subscription implements Following {

    private final Followed keys;
    private volatile long since;
    private final Follower follower;
    private final EventLoop loop;
    /** Where all followers are that have caught up; null until this one has. */
    private volatile @Nullable Position common;
    private Runnable leave = () -> {};
    private boolean isLive;
    private boolean isOver;
    /** Something was not told, because the follower was not ready for it. */
    private boolean isBehind;
    /** Keys whose changes were told live while a page of earlier changes is on its way. */
    private final Set<Key> overtaken = new HashSet<>(0);

    /** A follower that wants to hear the changes of some keys since a position, or from now on. */
    public Subscription(Followed keys, long since, Follower follower, EventLoop loop) {
        this.keys = keys;
        this.since = since;
        this.follower = follower;
        this.loop = loop;
    }

    @Override
    public long position() {
        Position reached = common;
        return reached == null ? since : Math.max(since, reached.now());
    }

    @Override
    public void end() {
        loop.execute(this::leave);
    }

    /** Tells the follower that nothing more comes. */
    public void end(End why) {
        if (!isOver) {
            leave();
            follower.ended(why);
        }
    }

    private void leave() {
        if (!isOver) {
            isOver = true;
            leave.run();
        }
    }

    /** Sets what to run when the follower leaves. */
    void onLeaving(Runnable task) {
        leave = task;
    }

    Followed keys() {
        return keys;
    }

    long since() {
        return since;
    }

    boolean isOver() {
        return isOver;
    }

    /** From here on every change is told. */
    void live() {
        if (!isOver) {
            isLive = true;
            follower.live();
        }
    }

    /** All changes before are told, too: from here on this follower is where the others are. */
    void caughtUp(Position reached) {
        common = reached;
        overtaken.clear();
    }

    /**
     * Tells a change that happened just now. Returns false if the follower was where the others are, and falls behind
     * with this change.
     */
    boolean tell(KeyChange change) {
        if (!isLive || isOver || isBehind) {
            return true;
        }
        if (!follower.isReady()) {
            boolean wasAhead = common != null;
            since = position();
            common = null;
            isBehind = true;
            return !wasAhead;
        }
        if (common == null) {
            overtaken.add(change.key());
        }
        follower.changed(change.at(position()));
        return true;
    }

    /** Whether the follower takes a page of earlier changes. */
    boolean isReady() {
        return follower.isReady();
    }

    /** From here on changes are told live again, if the follower is ready. */
    void catchUpBegins() {
        isBehind = false;
    }

    /** All changes until a reading are told. Returns whether a later one is not, and has to be caught up with. */
    boolean isStillBehind(long reached) {
        if (isBehind) {
            since = Math.max(since, reached);
        }
        return isBehind;
    }

    /** A page of earlier changes is asked for. */
    void pageBegins() {
        overtaken.clear();
    }

    /** Tells a change of a page, unless a later one of the same key was told since the page began. */
    void tellEarlier(KeyChange change) {
        if (!isOver && !overtaken.contains(change.key())) {
            follower.changed(change.at(position()));
        }
    }
}
