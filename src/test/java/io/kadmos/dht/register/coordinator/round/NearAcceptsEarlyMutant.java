package io.kadmos.dht.register.coordinator.round;

import java.util.function.Consumer;

import io.kadmos.dht.call.Call;
import io.kadmos.dht.id.Id;
import io.kadmos.dht.message.Request;
import io.kadmos.dht.message.Request.AcceptIf;
import io.kadmos.dht.record.Member;
import io.kadmos.dht.rpc.CallResult;
import io.kadmos.simulation.mutants.Private;

/** Mutant: the near member accepts before the far promise has arrived. */
final class NearAcceptsEarlyMutant {

    private NearAcceptsEarlyMutant() {}

    static void ask(PreferredMembers members, Member member, Request request, Call call, Consumer<CallResult> done) {
        members.ask(member, request, call, done);
        if (request instanceof AcceptIf(var where, var key, _, var record, _)) {
            members.ask(new Member((Id) Private.get(members, "self"), member.disk()),
                    new Request.Accept(where, key, record), call, _ -> {});
        }
    }
}
