package io.kadmos.dht.register.coordinator.write;

import java.time.Duration;
import java.util.function.Consumer;

import io.kadmos.dht.call.Call;
import io.kadmos.dht.message.Request;
import io.kadmos.dht.record.Member;
import io.kadmos.dht.register.coordinator.round.PreferredMembers;
import io.kadmos.dht.rpc.CallResult;

/** How a {@link WriteGroup} reaches its members, and keeps a slow one from falling behind (protocol.md R28). */
public interface GroupCalls {

    /** Sends the message of a phase. The result is never delivered before this method returns. */
    void ask(Member member, Request request, Call call, Consumer<CallResult> done);

    /** Whether a member is unlikely to respond, after a phase has waited for this time. */
    boolean isFailing(Member member, Duration waited);

    /**
     * Whether the group is that of an import. It then creates only keys without a record, waits for every member that
     * is not failing, and leaves no rows in their caches.
     */
    boolean isOfImport();

    /** The calls of an import. Its slowest member sets the pace, and its values wait for a thin link (W20). */
    record OfImport(PreferredMembers members) implements GroupCalls {

        @Override
        public void ask(Member member, Request request, Call call, Consumer<CallResult> done) {
            members.ask(member, request, request instanceof Request.AcceptAll ? call.inBulk() : call, done);
        }

        @Override
        public boolean isFailing(Member member, Duration waited) {
            return members.isFailing(member, waited);
        }

        @Override
        public boolean isOfImport() {
            return true;
        }
    }
}
