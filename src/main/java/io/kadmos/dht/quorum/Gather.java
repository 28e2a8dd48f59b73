package io.kadmos.dht.quorum;

import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

import io.kadmos.dht.record.Member;

/**
 * Sends one request to each of several members concurrently. It reports each result as it arrives, and signals
 * completion after the last result. Nothing is reported after {@link #cancel}. Event loop only.
 *
 * @param <R> one member's result: a {@link io.kadmos.dht.rpc.CallResult}, or a value derived from several calls
 */
public final class Gather<R> {

    private final List<Member> members;
    private final Sender<R> request;
    private final BiConsumer<Member, R> heard;
    private final Runnable ended;
    private int open;
    private boolean cancelled;

    /**
     * Creates a gather that has not started.
     *
     * @param members the members to call, at least one
     * @param heard called with each result, in completion order
     * @param ended called once after the last result, unless the gather was cancelled
     */
    public Gather(List<Member> members, Sender<R> request, BiConsumer<Member, R> heard, Runnable ended) {
        if (members.isEmpty()) {
            throw new IllegalArgumentException("the list of members must not be empty");
        }
        this.members = members;
        this.request = request;
        this.heard = heard;
        this.ended = ended;
    }

    /** Sends the request to one member. */
    @FunctionalInterface
    public interface Sender<R> {

        /** Calls {@code done} exactly once, and never before this returns. */
        void ask(Member member, Consumer<R> done);
    }

    /** Calls every member, in order. */
    public void start() {
        open = members.size();
        for (Member member : members) {
            request.ask(member, result -> heard(member, result));
        }
    }

    /** Cancels the gather. No further results are reported. */
    public void cancel() {
        cancelled = true;
    }

    private void heard(Member member, R result) {
        if (cancelled) {
            return;
        }
        open--;
        heard.accept(member, result);
        if (!cancelled && open == 0) {
            ended.run();
        }
    }
}
