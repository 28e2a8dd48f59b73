package io.kadmos.dht.quorum;

import java.time.Duration;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;

import io.kadmos.dht.record.Member;
import io.kadmos.dht.rpc.CallResult;
import io.kadmos.dht.runtime.EventLoop;

/**
 * Sends a hedged request to the members of a slot in two waves: first to the fastest members, as many as must respond,
 * then to the rest. The second wave starts when a first-wave response is overdue, or when the first wave has completed
 * and the caller has not cancelled (protocol.md W9). Event loop only.
 */
public final class Fanout {

    private final List<Member> members;
    private final Gather.Sender<CallResult> request;
    private final BiConsumer<Member, CallResult> responded;
    private final Runnable overdue;
    private EventLoop.Timer hedge = () -> {};
    private int asked;
    private int ended;
    private boolean cancelled;
    private boolean isStarted;

    /**
     * Creates a fan-out that has not started.
     *
     * @param members the members to call, in order
     * @param responded called with each member's result, in completion order
     * @param overdue called once if a first-wave response is overdue
     */
    public Fanout(List<Member> members, Gather.Sender<CallResult> request, BiConsumer<Member, CallResult> responded,
            Runnable overdue) {
        this.members = members;
        this.request = request;
        this.responded = responded;
        this.overdue = overdue;
    }

    /** Sends the first wave now, and the second wave after this delay at the latest. */
    public void start(int firstWave, EventLoop loop, Duration delay) {
        start(firstWave, loop, delay, (_, _) -> Duration.ZERO);
    }

    /** Like the other {@code start}. After the delay, {@code grace} may give the members asked so far more time. */
    public void start(int firstWave, EventLoop loop, Duration delay,
            BiFunction<List<Member>, Duration, Duration> grace) {
        isStarted = true;
        hedge.cancel();
        hedge = loop.schedule(delay, () -> {
            Duration more = grace.apply(asked(), delay);
            if (more.isPositive()) {
                start(firstWave, loop, more);
            } else {
                overdue.run();
                widen();
            }
        });
        ask(firstWave);
    }

    /**
     * Sends the request to the first member alone. The caller must {@link #start} when that member has responded, or
     * call this method again, which only sets a new time limit.
     *
     * @param late runs instead if the member takes longer than the patience
     */
    public void askFirst(EventLoop loop, Duration patience, Runnable late) {
        hedge.cancel();
        hedge = loop.schedule(patience, late);
        ask(1);
    }

    /** The members that the request was sent to. */
    public List<Member> asked() {
        return members.subList(0, asked);
    }

    /** Sends the second wave now, because the first one cannot suffice. A late response still counts as overdue. */
    public void askAll() {
        ask(members.size());
    }

    /** Sends the request to all remaining members. */
    private void widen() {
        hedge.cancel();
        ask(members.size());
    }

    /** Cancels the fan-out. No further results are reported. */
    public void cancel() {
        cancelled = true;
        hedge.cancel();
    }

    private void ask(int upTo) {
        while (asked < upTo) {
            Member member = members.get(asked++);
            request.ask(member, result -> ended(member, result));
        }
    }

    private void ended(Member member, CallResult result) {
        if (cancelled) {
            return;
        }
        ended++;
        responded.accept(member, result);
        if (!cancelled && isStarted && ended == asked) {
            widen();
        }
    }
}
