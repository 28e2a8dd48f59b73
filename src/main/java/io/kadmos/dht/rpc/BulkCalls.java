package io.kadmos.dht.rpc;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

import io.kadmos.dht.channel.Channel;
import io.kadmos.dht.message.MessageCodec;

/**
 * The open calls of bulk transfers to one peer (protocol.md W20). They start in order, as a {@link TransferWindow}
 * allows. The peer also sends its pages in order, so a call makes progress whenever a part of its own page or of an
 * earlier one arrives. Times are uptime in nanoseconds. Event loop only.
 */
final class BulkCalls {

    /** Further calls are refused, so that most of the calls that a peer may have remain for clients. */
    static final int MAX_CALLS = 96;

    private final TransferWindow window = new TransferWindow();
    /** The oldest first. Those that have started precede the others. */
    private final List<OpenCall> calls = new ArrayList<>();
    private int started;

    boolean isFull() {
        return calls.size() >= MAX_CALLS;
    }

    void add(OpenCall call) {
        calls.add(call);
    }

    /** The next call, if the window has room for it. The caller must send its request or end it. */
    Optional<OpenCall> startNext() {
        return started < Math.min(calls.size(), window.pages()) ? Optional.of(calls.get(started++)) : Optional.empty();
    }

    /** When the latest part of an incomplete page arrived, among those of this call and of the earlier ones. */
    OptionalLong lastPartNanos(OpenCall call, Channel channel) {
        List<OpenCall> awaited = calls.subList(0, Math.min(started, calls.indexOf(call) + 1));
        return channel.lastPartNanos(call.to().id(),
                part -> awaited.stream().anyMatch(each -> each.requestId() == MessageCodec.requestIdOf(part)));
    }

    /** Removes a call, and adapts the window to its result. */
    void ended(OpenCall call, CallResult result, long nowNanos) {
        int place = calls.indexOf(call);
        calls.remove(place);
        started -= place < started ? 1 : 0;
        if (result instanceof CallResult.Responded) {
            window.arrived(Duration.ofNanos(nowNanos), Duration.ofNanos(call.peer().lowest().nanos()));
            calls.subList(place, calls.size()).forEach(later -> later.progressed(nowNanos));
        } else if (result instanceof CallResult.TimedOut && call.sends() > 0) {
            window.timedOut();
        }
    }
}
