package io.kadmos.dht.quorum;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

import io.kadmos.dht.message.Request;
import io.kadmos.dht.message.Response;
import io.kadmos.dht.record.Member;
import io.kadmos.dht.rpc.CallResult;

/** Sends the same request to several members and requires all of them to respond (protocol.md V1). Event loop only. */
public final class RollCall {

    private final Map<Member, Response> responses = new LinkedHashMap<>();
    private final Consumer<Heard> done;
    private final Gather<CallResult> gather;

    private RollCall(List<Member> members, Gather.Sender<CallResult> request, Consumer<Heard> done) {
        this.done = done;
        this.gather = new Gather<>(members, request, this::heard, () -> done.accept(new Heard.All(responses)));
    }

    /** The result of a roll call. */
    public sealed interface Heard {

        /** Every member responded. */
        record All(Map<Member, Response> responses) implements Heard {}

        /** This member did not respond, or refused the request. */
        record Silent(Member member) implements Heard {}
    }

    /** Calls all these members. Calls {@code done} once: at the first failure, or when all have responded. */
    public static void ask(MemberCalls calls, List<Member> members, Request request, Duration timeout,
            Consumer<Heard> done) {
        new RollCall(members, (member, ended) -> calls.ask(member, request, timeout, ended), done).gather.start();
    }

    private void heard(Member member, CallResult result) {
        if (result instanceof CallResult.Responded(Response response, _)) {
            responses.put(member, response);
        } else {
            gather.cancel();
            done.accept(new Heard.Silent(member));
        }
    }
}
