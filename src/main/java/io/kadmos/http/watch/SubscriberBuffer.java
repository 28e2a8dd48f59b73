package io.kadmos.http.watch;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

import io.kadmos.dht.register.KeyChange;
import io.kadmos.dht.register.NotApplied;
import io.kadmos.dht.register.ResumePoint;
import io.kadmos.dht.register.Subscriber;
import io.kadmos.dht.register.WatchHandle;
import io.kadmos.dht.register.WatchedKeys;
import io.kadmos.problem.Outcomes;
import io.kadmos.problem.Problem;
import io.kadmos.problem.Problem.Kind;
import io.kadmos.service.limits.MemoryBudget;

/**
 * Buffers change events for one subscriber, starting at a resume position. Thread-safe.
 *
 * <p><b>Problem.</b> The event loop produces changes and must never block, while a client reads at any speed. Memory
 * must stay bounded, yet the client must receive the latest state of every key, even if it reconnects.
 *
 * <p><b>Approach.</b> The event loop adds changes through the {@link Subscriber} methods. One other thread calls
 * {@link #take}, writes the changes, and confirms them with {@link #sent}. {@link PendingChanges} keeps only the latest
 * change of each key, so a frequently written key costs one entry. When too many keys are pending or the memory budget
 * is exhausted, {@link #isReady} returns false, and the node delays further changes instead of dropping them. The lock
 * is never held during I/O.
 *
 * <p><b>Complications.</b> The resume position must never pass an unsent change, or a reconnecting client would miss
 * it. It therefore advances in {@link #sent}. It must also advance on an idle stream, or it would expire, so
 * {@link #position} adopts the subscription's position when nothing is pending. A new subscription is not live
 * immediately; callers use {@link #awaitLive} before they respond, so that a failure can still become an HTTP error.
 * Either side may end the subscription at any time, even before {@link #begin}, and the first reason is kept. The queue
 * exists only while changes are pending, which keeps idle subscribers cheap.
 */
public final class SubscriberBuffer implements Subscriber {

    private final MemoryBudget budget;
    private final Runnable folded;

    private @Nullable WatchHandle following;
    private @Nullable PendingChanges pending;
    private ResumePoint position = ResumePoint.NOW;
    private boolean isLive;
    private @Nullable End end;

    /**
     * Creates a buffer that is not subscribed yet.
     *
     * @param folded runs when a pending change is replaced by a newer one; must not block
     */
    public SubscriberBuffer(MemoryBudget budget, Runnable folded) {
        this.budget = budget;
        this.folded = folded;
    }

    /** Subscribes, unless the buffer has already ended. */
    public void begin(Watches follows, WatchedKeys keys, long since) {
        begin(follows, keys, ResumePoint.at(since));
    }

    /** The same, but continues the catch-up that the point records. */
    synchronized void begin(Watches follows, WatchedKeys keys, ResumePoint since) {
        if (end == null) {
            position = since;
            following = follows.follow(keys, since, this);
        }
    }

    /**
     * Waits until the subscription is live.
     *
     * @throws Problem if it ends or times out first
     */
    synchronized void awaitLive(Duration deadline) {
        awaitStart(System.nanoTime() + deadline.toNanos());
        if (end != null) {
            throw problem(end);
        }
        if (!isLive) {
            throw Outcomes.notApplied(NotApplied.Reason.TIMED_OUT).withDetail("the watch did not start in time, because"
                    + " it needs a quorum of every slot that it covers; run \"kadmos status\"");
        }
    }

    /** Waits until the subscription is live, has ended, or the time is up. */
    public synchronized void awaitStart(long untilNanos) {
        await(() -> isLive || end != null, untilNanos);
    }

    /** Waits until there is a change to take, the subscription has ended, or the time is up. */
    public synchronized void awaitPending(long untilNanos) {
        await(() -> pending != null || end != null, untilNanos);
    }

    /** Waits for changes and discards them. Returns false after a timeout or if the subscription has ended. */
    synchronized boolean awaitChange(long untilNanos) {
        awaitPending(untilNanos);
        boolean hasChanged = pending != null;
        forget();
        return hasChanged && end == null;
    }

    /** Waits until the condition holds or the deadline passes. */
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
        if (position.equals(ResumePoint.NOW) && following != null) {
            position = following.point();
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
            pending = new PendingChanges(budget);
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

    /** Removes up to {@code most} changes. The caller must call {@link #sent} before taking more. */
    public synchronized List<KeyChange> take(int most) {
        return pending == null ? List.of() : pending.take(most);
    }

    /** The client has been sent what was taken. */
    public synchronized void sent(KeyChange last) {
        position = last.point();
        if (pending != null) {
            pending.releaseSent();
            pending = pending.isEmpty() ? null : pending;
        }
    }

    /** The resume position. Every change that was taken must have been sent. */
    synchronized ResumePoint position() {
        ResumePoint reached = following == null ? ResumePoint.NOW : following.point(); // read before checking pending
        if (pending == null && isLive && !reached.equals(ResumePoint.NOW)) {
            position = reached;
        }
        return position;
    }

    /** The position of the subscription, whether or not its changes have been sent. */
    synchronized long receivedPosition() {
        return following == null ? WatchHandle.NOW : following.position();
    }

    /** Whether the subscription has ended. */
    public synchronized boolean hasEnded() {
        return end != null;
    }

    /** Cancels the subscription and releases its memory. */
    public synchronized void end() {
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
            case OTHER_CLUSTER -> Outcomes.notApplied(NotApplied.Reason.OTHER_CLUSTER);
            case CLOSED -> Outcomes.notApplied(NotApplied.Reason.CLOSED);
        };
    }
}
