package io.kadmos.client.internal;

import java.io.IOException;
import java.net.http.HttpTimeoutException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** The time limits of one attempt: the time without progress, and a deadline. Thread-safe. */
final class Attempt {

    private static final Duration CHECK_INTERVAL = Duration.ofMillis(250);
    /** The slowest rate at which a cluster is expected to store a body that a proxy has buffered. */
    private static final long STORED_BYTES_PER_SECOND = 1 << 20;
    /** With the idle limit of a transfer, this ends with {@link Nodes#RETRY_WINDOW}. */
    private static final long MAX_STORING_SECONDS = 480;

    private final Deadline deadline;
    private final InstantSource clock;
    private volatile Duration idleLimit;
    private volatile Deadline responseDue = Deadline.never();
    private volatile long sinceNanos = System.nanoTime();
    private volatile long extraSeconds;
    private volatile @Nullable Deadline retryWindow;
    private volatile boolean isLastResort;
    private boolean hasOpenedBody;
    private boolean hasEnded;

    Attempt(Duration idleLimit, Deadline deadline, InstantSource clock) {
        this.idleLimit = idleLimit;
        this.deadline = deadline;
        this.clock = clock;
    }

    /** Declares that no other URL is left to try, so that only a new connection can lead to another node. */
    void markLastResort() {
        isLastResort = true;
    }

    boolean isLastResort() {
        return isLastResort;
    }

    void expectResponseWithin(Duration limit) {
        responseDue = Deadline.after(limit);
    }

    void responded() {
        responseDue = Deadline.never();
    }

    void allowPauses(Duration limit) {
        idleLimit = limit;
    }

    void progressed() {
        sinceNanos = System.nanoTime();
        extraSeconds = 0;
    }

    /** Records that the HTTP client begins to read the request body, and returns false if it has done so before. */
    synchronized boolean openBody() {
        boolean isFirst = !hasOpenedBody;
        hasOpenedBody = true;
        return isFirst;
    }

    synchronized boolean hasOpenedBody() {
        return hasOpenedBody;
    }

    /** Keeps the rest of the request body from being sent, so that {@link #retryWindow} is final. */
    synchronized void end() {
        hasEnded = true;
    }

    /** Records a part of the request body, and returns false if it must not be sent. */
    synchronized boolean admit(long bytesSoFar, boolean isLast) {
        if (!hasEnded && isLast) {
            sent(bytesSoFar);
        } else if (!hasEnded) {
            progressed();
        }
        return !hasEnded;
    }

    /** The whole request is on its way, so it can be applied. Behind a buffering proxy, the node's work begins now. */
    void sent(long bytes) {
        sinceNanos = System.nanoTime();
        extraSeconds = Math.min(bytes / STORED_BYTES_PER_SECOND, MAX_STORING_SECONDS);
        if (retryWindow == null) {
            retryWindow = Deadline.after(Nodes.RETRY_WINDOW, clock);
        }
    }

    /** Until when nodes recognize a retry of this attempt; null if the request was not sent completely. */
    @Nullable Deadline retryWindow() {
        return retryWindow;
    }

    /**
     * How long to wait before the next call.
     *
     * @throws IOException if a time limit has passed
     */
    long nextWaitNanos(BooleanSupplier isClosed) throws IOException {
        if (isClosed.getAsBoolean()) {
            throw ClientFailure.closed();
        }
        if (deadline.hasPassed()) {
            throw new HttpTimeoutException("no response in time");
        }
        Duration limit = idleLimit.plusSeconds(extraSeconds);
        if (System.nanoTime() - sinceNanos > limit.toNanos()) {
            throw new HttpTimeoutException("no response for " + limit.toSeconds() + " seconds");
        }
        if (responseDue.hasPassed()) {
            throw new Abandoned();
        }
        return deadline.remainingUpTo(responseDue.remainingUpTo(CHECK_INTERVAL)).toNanos();
    }

    /** A shortened attempt has ended, although its node may only be slow. */
    static final class Abandoned extends HttpTimeoutException {

        private static final long serialVersionUID = 1;

        Abandoned() {
            super("no response to the first attempt");
        }
    }
}
