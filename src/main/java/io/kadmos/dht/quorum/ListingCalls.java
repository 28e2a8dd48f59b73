package io.kadmos.dht.quorum;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

import io.kadmos.dht.message.Request.ListSlots;
import io.kadmos.dht.message.Request.RowsRequest;
import io.kadmos.dht.message.Response;
import io.kadmos.dht.record.Member;
import io.kadmos.dht.rpc.CallResult;
import io.kadmos.dht.runtime.EventLoop;

/**
 * Batches concurrent row-listing requests for the same member into one message, because a reconfiguration moves many
 * slots at once (protocol.md §6). A request whose result does not fit into the batched response is resent individually.
 * If an older release rejects the batch, all its requests are resent individually. Event loop only.
 */
final class ListingCalls {

    /**
     * The slots of one reconfiguration issue their requests within about this time, which is short compared with a
     * round trip and a disk access.
     */
    private static final Duration GATHERED_FOR = Duration.ofMillis(1);

    private final MemberCalls calls;
    private final EventLoop loop;
    private final Map<Member, List<Open>> waiting = new LinkedHashMap<>();

    ListingCalls(MemberCalls calls, EventLoop loop) {
        this.calls = calls;
        this.loop = loop;
    }

    private record Open(RowsRequest request, Duration timeout, Consumer<CallResult> done) {}

    /** Sends a request, batched with other requests for the same member within one millisecond. */
    void ask(Member member, RowsRequest request, Duration timeout, Consumer<CallResult> done) {
        if (waiting.isEmpty()) {
            loop.schedule(GATHERED_FOR, this::send);
        }
        waiting.computeIfAbsent(member, _ -> new ArrayList<>()).add(new Open(request, timeout, done));
    }

    private void send() {
        Map<Member, List<Open>> all = new LinkedHashMap<>(waiting);
        waiting.clear();
        all.forEach((member, open) -> {
            for (int from = 0; from < open.size(); from += ListSlots.MAX_REQUESTS) {
                send(member, open.subList(from, Math.min(open.size(), from + ListSlots.MAX_REQUESTS)));
            }
        });
    }

    private void send(Member member, List<Open> open) {
        if (open.size() == 1) {
            askAlone(member, open.getFirst());
        } else {
            calls.ask(member, new ListSlots(open.stream().map(Open::request).toList()), open.getFirst().timeout(),
                    result -> ended(member, open, result));
        }
    }

    private void askAlone(Member member, Open open) {
        calls.ask(member, open.request(), open.timeout(), open.done());
    }

    /** Completes each request in its own task, so that an exception in one callback cannot block the others. */
    private void ended(Member member, List<Open> open, CallResult result) {
        switch (result) {
            case CallResult.Responded(Response.SlotsListed(var replies), var roundTrip) -> {
                for (int i = 0; i < open.size(); i++) {
                    Open each = open.get(i);
                    if (i < replies.size()) {
                        CallResult own = new CallResult.Responded(replies.get(i), roundTrip);
                        loop.execute(() -> each.done().accept(own));
                    } else {
                        askAlone(member, each);
                    }
                }
            }
            case CallResult.Refused _ -> open.forEach(each -> askAlone(member, each));
            case CallResult.TimedOut _, CallResult.Responded _ ->
                open.forEach(each -> loop.execute(() -> each.done().accept(result)));
        }
    }
}
