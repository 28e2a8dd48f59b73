package io.kadmos.dht.register.watch;

import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.record.Bytes;
import io.kadmos.dht.register.KeyChange;
import io.kadmos.dht.register.ResumePoint;
import io.kadmos.dht.register.Subscriber;
import io.kadmos.dht.register.Subscriber.End;
import io.kadmos.dht.register.WatchHandle;
import io.kadmos.dht.register.WatchedKeys;
import io.kadmos.dht.runtime.EventLoop;

/**
 * One subscriber of this node, with its watched keys and its resume position. Event loop only, except for the methods
 * of {@link WatchHandle}.
 */
public final class Subscription implements WatchHandle {

    private final WatchedKeys keys;
    /** What has been delivered, unless the subscriber is at the common position. */
    private volatile ResumePoint own;
    private final Subscriber subscriber;
    private final EventLoop loop;
    /** The common position of all subscribers that have caught up; null until this one has. */
    private volatile @Nullable Position common;
    private Runnable leave = () -> {};
    private boolean isLive;
    private boolean isOver;
    /** Whether a change was skipped because the subscriber was not ready. */
    private boolean isBehind;
    /** Keys whose changes were delivered live while a page of earlier changes is in flight. */
    private final Set<Key> overtaken = new HashSet<>(0);

    /** A subscription to the changes of some keys since a position, or from now on. */
    public Subscription(WatchedKeys keys, ResumePoint since, Subscriber subscriber, EventLoop loop) {
        this.keys = keys;
        this.own = since;
        this.subscriber = subscriber;
        this.loop = loop;
    }

    @Override
    public ResumePoint point() {
        Position reached = common;
        return reached == null ? own : ResumePoint.at(Math.max(own.position(), reached.now()));
    }

    @Override
    public void end() {
        loop.execute(this::leave);
    }

    /** Notifies the subscriber that the subscription has ended. Its position stops before what it may miss. */
    public void end(End why) {
        if (!isOver) {
            fallBehind();
            leave();
            subscriber.ended(why);
        }
    }

    private void leave() {
        if (!isOver) {
            isOver = true;
            leave.run();
        }
    }

    /** Sets the task to run when the subscriber leaves. */
    void onLeaving(Runnable task) {
        leave = task;
    }

    WatchedKeys keys() {
        return keys;
    }

    long since() {
        return own.position();
    }

    boolean isOver() {
        return isOver;
    }

    /** Notifies the subscriber that every change is delivered from now on. */
    void live() {
        if (!isOver) {
            isLive = true;
            subscriber.live();
        }
    }

    /** Moves the subscriber to the common position, because all earlier changes have been delivered too. */
    void caughtUp(Position reached) {
        common = isOver ? null : reached;
        overtaken.clear();
    }

    /**
     * Delivers a live change. Returns false if the subscriber was at the common position and falls behind with this
     * change.
     */
    boolean report(KeyChange change) {
        if (!isLive || isOver || isBehind) {
            return true;
        }
        if (!subscriber.isReady()) {
            return !fallBehind();
        }
        if (common == null) {
            overtaken.add(change.key());
        }
        subscriber.changed(change.at(point()));
        return true;
    }

    /** Stops the position until a catch-up has run. Returns true unless one is already running or waiting. */
    boolean fallBehind() {
        boolean wasAhead = common != null;
        own = point();
        common = null;
        isBehind = isLive;
        return wasAhead;
    }

    /** Whether changes have been dropped since the latest catch-up began. */
    boolean isBehind() {
        return isBehind;
    }

    /** Whether the subscriber can take a page of earlier changes. */
    boolean isReady() {
        return subscriber.isReady();
    }

    /** Resumes live delivery, if the subscriber is ready. */
    void catchUpBegins() {
        isBehind = false;
    }

    /**
     * Notes the position that the pass will reach. The keys from the cursor on are about to be listed, which brings
     * them to a position. The keys before the cursor may have changed since they were listed, so a catch-up that
     * continues keeps its earlier position.
     */
    void passBegins(long reached) {
        if (!own.hasProgress()) {
            own = new ResumePoint(since(), Bytes.EMPTY, Math.max(since(), reached));
        }
    }

    /** Notes that all keys before a point have been delivered. */
    void advanceTo(Bytes cursor) {
        own = own.advancedTo(cursor);
    }

    /** Notes that all keys from the cursor on have been delivered. */
    void passEnds() {
        own = ResumePoint.at(own.reached());
    }

    /** Makes the next pass list all keys again. */
    void forgetProgress() {
        own = new ResumePoint(since(), Bytes.EMPTY, own.reached());
    }

    /**
     * Notes that all changes up to a timestamp are delivered. Returns whether a later one was skipped and needs a
     * catch-up.
     */
    boolean isStillBehind(long reached) {
        if (isBehind) {
            own = ResumePoint.at(Math.max(since(), reached));
        }
        return isBehind;
    }

    /** Forgets which keys were delivered live, because a new page of earlier changes has been requested. */
    void pageBegins() {
        overtaken.clear();
    }

    /**
     * Delivers a change from a page, unless a later change of the same key was delivered since the page began.
     *
     * @param cursor all keys before it are delivered with this change
     */
    void deliverEarlier(KeyChange change, Bytes cursor) {
        if (!isOver && !overtaken.contains(change.key())) {
            subscriber.changed(change.at(own.advancedTo(cursor)));
        }
        advanceTo(cursor); // only now, because another thread may read the point at any time
    }
}
