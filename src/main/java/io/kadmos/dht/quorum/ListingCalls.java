package io.kadmos.dht.quorum;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

import io.kadmos.dht.call.Call;
import io.kadmos.dht.message.Request.ListSlots;
import io.kadmos.dht.message.Request.RowsRequest;
import io.kadmos.dht.message.Response;
import io.kadmos.dht.record.Member;
import io.kadmos.dht.rpc.CallResult;
import io.kadmos.dht.runtime.EventLoop;

/**
 * Batches concurrent row-listing requests for the same member into one message, because a reconfiguration moves many
 * slots at once (protocol.md §6). A request whose result does not fit into the batched response is resent individually.
 * So are all requests of a batch that the member refuses. Event loop only.
 */
final class ListingCalls {

    /**
     * The slots of one reconfiguration issue their requests within about this time, which is short compared with a
     * round trip and a disk access.
     */
    private static final Duration GATHERED_FOR = Duration.ofMillis(1);

    private final MemberCalls calls;
    private final EventLoop loop;
    private final Map<Batch, List<Open>> waiting = new LinkedHashMap<>();

    ListingCalls(MemberCalls calls, EventLoop loop) {
        this.calls = calls;
        this.loop = loop;
    }

    /** Requests share a message only if all or none of them belong to bulk transfers. */
    private record Batch(Member member, boolean isBulk) {}

    private record Open(RowsRequest request, Call call, Consumer<CallResult> done) {}

    /** Sends a request, batched with other requests for the same member within one millisecond. */
    void ask(Member member, RowsRequest request, Call call, Consumer<CallResult> done) {
        if (waiting.isEmpty()) {
            loop.schedule(GATHERED_FOR, this::send);
        }
        waiting.computeIfAbsent(new Batch(member, call.isBulk()), _ -> new ArrayList<>())
                .add(new Open(request, call, done));
    }

    private void send() {
        Map<Batch, List<Open>> all = new LinkedHashMap<>(waiting);
        waiting.clear();
        all.forEach((batch, open) -> {
            for (int from = 0; from < open.size(); from += ListSlots.MAX_REQUESTS) {
                send(batch.member(), open.subList(from, Math.min(open.size(), from + ListSlots.MAX_REQUESTS)));
            }
        });
    }

    private void send(Member member, List<Open> open) {
        if (open.size() == 1) {
            askAlone(member, open.getFirst());
        } else {
            calls.ask(member, new ListSlots(open.stream().map(Open::request).toList()), open.getFirst().call(),
                    result -> ended(member, open, result));
        }
    }

    private void askAlone(Member member, Open open) {
        calls.ask(member, open.request(), open.call(), open.done());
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
