package io.kadmos.dht.quorum;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

import io.kadmos.dht.call.Call;
import io.kadmos.dht.id.Contact;
import io.kadmos.dht.id.Endpoint;
import io.kadmos.dht.id.Id;
import io.kadmos.dht.message.Request;
import io.kadmos.dht.message.Request.ListRows;
import io.kadmos.dht.message.Request.ListSlots;
import io.kadmos.dht.message.Response;
import io.kadmos.dht.record.DiskId;
import io.kadmos.dht.record.Member;
import io.kadmos.dht.record.Slot;
import io.kadmos.dht.record.SlotEpoch;
import io.kadmos.dht.rpc.CallResult;
import io.kadmos.dht.runtime.FakeLoop;

class ListingCallsTest {

    private static final Member MEMBER = new Member(Id.ofNode("c", "a"), new DiskId(1, 1));
    private static final CallResult ROWS = new CallResult.Responded(new Response.Rows(List.of(), false), Duration.ZERO);
    private static final List<ListRows> REQUESTS = requests(3);

    private final FakeLoop loop = new FakeLoop();
    private final List<Request> asked = new ArrayList<>();
    private final List<CallResult> results = new ArrayList<>();

    @Test
    void asksAboutSeveralSlotsInOneMessage() {
        Response all = new Response.SlotsListed(List.of(new Response.Busy(), new Response.Busy(), new Response.Busy()));
        askThrough(_ -> new CallResult.Responded(all, Duration.ZERO));
        assertThat(asked).containsExactly(new ListSlots(List.copyOf(REQUESTS)));
        assertThat(results).hasSize(3);
    }

    @Test
    void retriesIndividuallyWhatDidNotFitTheResponse() {
        Response first = new Response.SlotsListed(List.of(new Response.Rows(List.of(), false)));
        askThrough(request -> request instanceof ListSlots ? new CallResult.Responded(first, Duration.ZERO) : ROWS);
        assertThat(asked).containsExactly(new ListSlots(List.copyOf(REQUESTS)), REQUESTS.get(1), REQUESTS.get(2));
        assertThat(results).containsExactly(ROWS, ROWS, ROWS);
    }

    @Test
    void asksANodeOfAnOlderReleaseOneByOne() {
        askThrough(request -> request instanceof ListSlots ? CallResult.UNSUPPORTED : ROWS);
        assertThat(asked).hasSize(4).endsWith(REQUESTS.toArray(Request[]::new));
        assertThat(results).containsExactly(ROWS, ROWS, ROWS);
    }

    @Test
    void aTimeoutFailsAllCombinedRequests() {
        CallResult silence = new CallResult.TimedOut();
        askThrough(_ -> silence);
        assertThat(asked).hasSize(1);
        assertThat(results).containsExactly(silence, silence, silence);
    }

    @Test
    void asksInAsManyMessagesAsTheRequestsNeed() {
        List<ListRows> full = requests(ListSlots.MAX_REQUESTS);
        MemberCalls calls = calls(_ -> ROWS);
        ask(calls, full);
        assertThat(asked).containsExactly(new ListSlots(List.copyOf(full)));
        asked.clear();
        List<ListRows> oneMore = requests(ListSlots.MAX_REQUESTS + 1);
        ask(calls, oneMore);
        assertThat(asked).containsExactly(new ListSlots(List.copyOf(full)), oneMore.getLast());
    }

    private void askThrough(Function<Request, CallResult> responses) {
        ask(calls(responses), REQUESTS);
    }

    private void ask(MemberCalls calls, List<ListRows> requests) {
        requests.forEach(request -> calls.list(MEMBER, request, Call.within(Duration.ofSeconds(1)), results::add));
        loop.fireTimers();
    }

    private MemberCalls calls(Function<Request, CallResult> responses) {
        return new MemberCalls((to, request, call, done) -> {
            asked.add(request);
            loop.execute(() -> done.accept(responses.apply(request)));
        }, loop, node -> Optional.of(new Contact(node, Endpoint.of(new byte[]{10, 0, 0, 1}, 1))));
    }

    private static List<ListRows> requests(int slots) {
        return IntStream.range(0, slots).mapToObj(slot -> new ListRows(new SlotEpoch(new Slot(slot), 1), null))
                .toList();
    }
}
