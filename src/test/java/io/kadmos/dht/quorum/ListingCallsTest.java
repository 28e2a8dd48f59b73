package io.kadmos.dht.quorum;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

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
    private static final CallResult ROWS = new CallResult.Answered(new Response.Rows(List.of(), false), Duration.ZERO);
    private static final List<ListRows> QUESTIONS = questions(3);

    private final FakeLoop loop = new FakeLoop();
    private final List<Request> asked = new ArrayList<>();
    private final List<CallResult> results = new ArrayList<>();

    @Test
    void asksAboutSeveralSlotsInOneMessage() {
        Response all = new Response.SlotsListed(List.of(new Response.Busy(), new Response.Busy(), new Response.Busy()));
        askThrough(_ -> new CallResult.Answered(all, Duration.ZERO));
        assertThat(asked).containsExactly(new ListSlots(List.copyOf(QUESTIONS)));
        assertThat(results).hasSize(3);
    }

    @Test
    void asksOneByOneWhatFoundNoRoomInTheAnswer() {
        Response first = new Response.SlotsListed(List.of(new Response.Rows(List.of(), false)));
        askThrough(request -> request instanceof ListSlots ? new CallResult.Answered(first, Duration.ZERO) : ROWS);
        assertThat(asked).containsExactly(new ListSlots(List.copyOf(QUESTIONS)), QUESTIONS.get(1), QUESTIONS.get(2));
        assertThat(results).containsExactly(ROWS, ROWS, ROWS);
    }

    @Test
    void asksANodeOfTheReleaseBeforeOneByOne() {
        askThrough(request -> request instanceof ListSlots ? CallResult.UNSUPPORTED : ROWS);
        assertThat(asked).hasSize(4).endsWith(QUESTIONS.toArray(Request[]::new));
        assertThat(results).containsExactly(ROWS, ROWS, ROWS);
    }

    @Test
    void silenceAnswersAllOfThem() {
        CallResult silence = new CallResult.TimedOut();
        askThrough(_ -> silence);
        assertThat(asked).hasSize(1);
        assertThat(results).containsExactly(silence, silence, silence);
    }

    @Test
    void asksInAsManyMessagesAsTheQuestionsNeed() {
        List<ListRows> full = questions(ListSlots.MAX_QUESTIONS);
        MemberCalls calls = calls(_ -> ROWS);
        ask(calls, full);
        assertThat(asked).containsExactly(new ListSlots(List.copyOf(full)));
        asked.clear();
        List<ListRows> oneMore = questions(ListSlots.MAX_QUESTIONS + 1);
        ask(calls, oneMore);
        assertThat(asked).containsExactly(new ListSlots(List.copyOf(full)), oneMore.getLast());
    }

    private void askThrough(Function<Request, CallResult> answers) {
        ask(calls(answers), QUESTIONS);
    }

    private void ask(MemberCalls calls, List<ListRows> questions) {
        questions.forEach(question -> calls.list(MEMBER, question, Duration.ofSeconds(1), results::add));
        loop.fireTimers();
    }

    private MemberCalls calls(Function<Request, CallResult> answers) {
        return new MemberCalls((to, request, call, done) -> {
            asked.add(request);
            loop.execute(() -> done.accept(answers.apply(request)));
        }, loop, node -> Optional.of(new Contact(node, Endpoint.of(new byte[]{10, 0, 0, 1}, 1))));
    }

    private static List<ListRows> questions(int slots) {
        return IntStream.range(0, slots).mapToObj(slot -> new ListRows(new SlotEpoch(new Slot(slot), 1), null))
                .toList();
    }
}
