package io.kadmos.http.following;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

import io.kadmos.dht.register.Followed;
import io.kadmos.dht.register.Follower;
import io.kadmos.dht.register.Following;
import io.kadmos.dht.register.KeyChange;
import io.kadmos.dht.register.NotApplied;
import io.kadmos.http.MemoryBudget;
import io.kadmos.http.Outcomes;
import io.kadmos.http.problem.Problem;
import io.kadmos.http.problem.Problem.Kind;

/**
 * What the node tells one client from a position on. The event loop adds changes while there is room for them, one
 * other thread takes them. Callable from any thread.
 */
final class SubscriberBuffer implements Follower {

    private final MemoryBudget room;
    private final Runnable folded;

    private @Nullable Following following;
    private @Nullable PendingChanges pending;
    private long position;
    private boolean isLive;
    private @Nullable End end;

    /**
     * Something that has not begun. What it runs must return at once.
     *
     * @param folded runs when a state of a key is left out for a newer one
     */
    SubscriberBuffer(MemoryBudget room, Runnable folded) {
        this.room = room;
        this.folded = folded;
    }

    /** Begins, unless the end has come. */
    synchronized void begin(Follows follows, Followed keys, long since) {
        if (end == null) {
            position = since;
            following = follows.follow(keys, since, this);
        }
    }

    /** Waits until nothing is missed any more. @throws Problem if that does not come, or not in time */
    synchronized void awaitLive(Duration deadline) {
        await(() -> isLive || end != null, System.nanoTime() + deadline.toNanos());
        if (end != null) {
            throw problem(end);
        }
        if (!isLive) {
            throw Outcomes.notApplied(NotApplied.Reason.NO_QUORUM);
        }
    }

    /** Waits until there is a change to take, the subscription has ended, or the time is up. */
    synchronized void awaitPending(long untilNanos) {
        await(() -> pending != null || end != null, untilNanos);
    }

    /** Waits for a change, and forgets it. Returns whether there was one, not the end or the end of the time. */
    synchronized boolean awaitChange(long untilNanos) {
        awaitPending(untilNanos);
        boolean hasChanged = pending != null;
        forget();
        return hasChanged && end == null;
    }

    /** Returns when something is so, or it is too late for that. */
    private synchronized void await(BooleanSupplier isSo, long untilNanos) {
        try {
            long left = untilNanos - System.nanoTime();
            while (!isSo.getAsBoolean() && left > 0) {
                TimeUnit.NANOSECONDS.timedWait(this, left);
                left = untilNanos - System.nanoTime();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public synchronized void live() {
        isLive = true;
        if (position == Following.NOW && following != null) {
            position = following.position();
        }
        notifyAll();
    }

    @Override
    public synchronized boolean isReady() {
        return pending == null || pending.isReady();
    }

    @Override
    public synchronized void changed(KeyChange change) {
        if (end != null) {
            return;
        }
        if (pending == null) {
            pending = new PendingChanges(room);
        }
        if (pending.add(change)) {
            folded.run();
        }
        notifyAll();
    }

    @Override
    public synchronized void ended(End why) {
        end = end == null ? why : end;
        notifyAll();
    }

    /** Takes the first changes, at most so many; none if there is none. They are {@link #sent} before the next. */
    synchronized List<KeyChange> take(int most) {
        return pending == null ? List.of() : pending.take(most);
    }

    /** The client has been sent what was taken. */
    synchronized void sent(KeyChange last) {
        position = last.position();
        if (pending != null) {
            pending.giveBack();
            pending = pending.isEmpty() ? null : pending;
        }
    }

    /** From where the client can go on, which has been sent everything that was taken. */
    synchronized long position() {
        long reached = following == null ? Following.NOW : following.position(); // before the look at what waits
        if (pending == null && isLive && reached != Following.NOW) {
            position = reached;
        }
        return position;
    }

    /** Whether the node tells nothing more. */
    synchronized boolean hasEnded() {
        return end != null;
    }

    /** Ends it from the client's side. */
    synchronized void end() {
        if (end == null) {
            end = End.CLOSED;
            notifyAll();
        }
        if (following != null) {
            following.end();
        }
        forget();
    }

    private void forget() {
        if (pending != null) {
            pending.clear();
            pending = null;
        }
    }

    private static Problem problem(End end) {
        return switch (end) {
            case TOO_OLD -> new Problem(Kind.TOO_OLD, "the event ID is expired or unknown; reconnect without it, then"
                    + " list the keys");
            case TOO_MANY -> SubscriberQuota.tooMany();
            case CLOSED -> Outcomes.notApplied(NotApplied.Reason.CLOSED);
        };
    }
}
