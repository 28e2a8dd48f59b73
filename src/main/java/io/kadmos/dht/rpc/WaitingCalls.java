package io.kadmos.dht.rpc;

import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.Set;
import java.util.function.Consumer;

import io.kadmos.dht.channel.Channel;
import io.kadmos.dht.id.Id;

/**
 * The calls whose large requests wait until the channel has memory for them, oldest first (protocol.md W10). Without
 * this queue, a burst of large requests would use up their transmissions without sending a byte.
 *
 * <p>
 * A call keeps its request in memory, and a gateway does not cancel calls once a quorum has responded. Requests for a
 * dead or slow member would therefore pile up until their deadlines, so the oldest are dropped beyond a limit. Event
 * loop only.
 */
final class WaitingCalls {

    /** The limit in multiples of the channel's budget. Calls to several members share one value in memory. */
    static final int BUDGETS = 4;

    private final Channel channel;
    /** The encoded length of each request. */
    private final SequencedMap<OpenCall, Integer> calls = new LinkedHashMap<>();
    private long bytes;

    WaitingCalls(Channel channel) {
        this.channel = channel;
    }

    boolean isEmpty() {
        return calls.isEmpty();
    }

    /**
     * Queues a call if it must wait, and returns whether it does. A new request may overtake only longer ones, so a
     * stream of new requests cannot starve those that wait.
     */
    boolean holdBack(OpenCall call, int length) {
        Id peer = call.to().id();
        boolean mustWait = !channel.hasCapacity(peer, length) || (length > channel.smallMessageBytes() && calls
                .entrySet().stream()
                .anyMatch(each -> each.getKey().to().id().equals(peer) && each.getValue() <= length));
        if (mustWait) {
            calls.put(call, length);
            bytes += length;
        }
        return mustWait;
    }

    boolean contains(OpenCall call) {
        return calls.containsKey(call);
    }

    /** Removes a call if it is waiting. */
    void remove(OpenCall call) {
        Integer length = calls.isEmpty() ? null : calls.remove(call);
        bytes -= length == null ? 0 : length;
    }

    /** Removes the calls that the channel has memory for, and the oldest beyond the limit. */
    void release(Consumer<OpenCall> send, Consumer<OpenCall> drop) {
        Set<Id> blocked = new HashSet<>();
        for (Map.Entry<OpenCall, Integer> each : List.copyOf(calls.entrySet())) {
            OpenCall call = each.getKey();
            if (blocked.contains(call.to().id()) || !channel.hasCapacity(call.to().id(), each.getValue())) {
                blocked.add(call.to().id());
            } else {
                remove(call);
                send.accept(call);
            }
        }
        while (bytes > (long) BUDGETS * channel.sendingBytes()) {
            OpenCall oldest = calls.firstEntry().getKey();
            remove(oldest);
            drop.accept(oldest);
        }
    }
}
