package io.kadmos.simulation.runtime;

import java.util.PriorityQueue;
import java.util.random.RandomGenerator;

/**
 * Virtual time: a time-ordered event queue that breaks ties randomly. It keeps a hash of all events, so that two runs
 * of one seed can be compared.
 */
public final class Scheduler {

    private final PriorityQueue<Event> queue = new PriorityQueue<>();
    private final RandomGenerator random;
    private long nowNanos;
    private long sequence;
    private long traceHash;
    private long eventsRun;

    public Scheduler(RandomGenerator random) {
        this.random = random;
    }

    /** A scheduled event, which its owner may cancel. */
    public static final class Event implements Comparable<Event> {

        private final long atNanos;
        private final int tieBreak;
        private final long sequence;
        private final Runnable action;
        private boolean cancelled;

        private Event(long atNanos, int tieBreak, long sequence, Runnable action) {
            this.atNanos = atNanos;
            this.tieBreak = tieBreak;
            this.sequence = sequence;
            this.action = action;
        }

        public void cancel() {
            cancelled = true;
        }

        @Override
        public int compareTo(Event other) {
            int order = Long.compare(atNanos, other.atNanos);
            if (order == 0) {
                order = Integer.compare(tieBreak, other.tieBreak);
            }
            return order != 0 ? order : Long.compare(sequence, other.sequence);
        }

        @Override
        public boolean equals(Object other) {
            return this == other;
        }

        @Override
        public int hashCode() {
            return Long.hashCode(sequence);
        }
    }

    /** Time since the run began. */
    public long nowNanos() {
        return nowNanos;
    }

    /** Runs an event after a delay. */
    public Event after(long delayNanos, Runnable action) {
        long at = nowNanos + Math.max(0, delayNanos);
        Event event = new Event(at, random.nextInt(), sequence++, action);
        queue.add(event);
        return event;
    }

    /** Runs all events that are due by the given time, and advances to that time. */
    public void runUntil(long untilNanos) {
        for (Event next = queue.peek(); next != null && next.atNanos <= untilNanos; next = queue.peek()) {
            queue.remove();
            if (!next.cancelled) {
                nowNanos = next.atNanos;
                eventsRun++;
                note(nowNanos);
                next.action.run();
            }
        }
        nowNanos = untilNanos;
    }

    /** Adds a value to the trace hash. */
    void note(long fact) {
        long mixed = (traceHash ^ fact) * 0x9e3779b97f4a7c15L;
        traceHash = mixed ^ (mixed >>> 32);
    }

    /** A hash of all events so far, in order. */
    public long traceHash() {
        return traceHash;
    }

    public long eventsRun() {
        return eventsRun;
    }
}
