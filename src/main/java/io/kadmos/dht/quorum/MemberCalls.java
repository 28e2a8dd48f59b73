package io.kadmos.dht.quorum;

import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

import io.kadmos.dht.call.Call;
import io.kadmos.dht.id.Contact;
import io.kadmos.dht.id.Id;
import io.kadmos.dht.message.Request;
import io.kadmos.dht.message.Request.RowsRequest;
import io.kadmos.dht.record.Member;
import io.kadmos.dht.rpc.CallResult;
import io.kadmos.dht.rpc.Caller;
import io.kadmos.dht.runtime.EventLoop;

/**
 * Sends requests to the members of a slot. A member has no fixed address (protocol.md §2), so each call uses the node's
 * currently known address. Event loop only.
 */
public final class MemberCalls {

    private final Caller rpc;
    private final EventLoop loop;
    private final Function<Id, Optional<Contact>> contacts;
    private final ListingCalls listings;

    /** Resolves addresses through an address book, which includes this node. */
    public MemberCalls(Caller rpc, EventLoop loop, Function<Id, Optional<Contact>> contacts) {
        this.rpc = rpc;
        this.loop = loop;
        this.contacts = contacts;
        this.listings = new ListingCalls(this, loop);
    }

    /** Whether this node knows where to send a member's requests. */
    public boolean hasAddress(Member member) {
        return contacts.apply(member.node()).isPresent();
    }

    /** The lowest recent round trip to a member; zero while that is unknown. */
    public Duration lowestRoundTrip(Member member) {
        return rpc.lowestRoundTrip(member.node());
    }

    /**
     * Requests the rows of a slot, batched with other listing requests for the same member. Completes like
     * {@link #ask}, but within twice the timeout, because a request that does not fit into the batched response is
     * resent.
     */
    public void list(Member member, Request query, Call call, Consumer<CallResult> done) {
        if (query instanceof RowsRequest rows && !(rows instanceof Request.ListStateTransfer page && page.isLong())) {
            listings.ask(member, rows, call, done);
        } else {
            ask(member, query, call, done);
        }
    }

    /**
     * Sends a request to a member. {@code done} runs once, within the timeout, and never before this method returns.
     * The call is refused if the member's address is unknown.
     */
    public void ask(Member member, Request request, Duration timeout, Consumer<CallResult> done) {
        ask(member, request, Call.within(timeout), done);
    }

    /**
     * Sends a request to a member. {@code done} runs once, within the call's timeout, and never before this method
     * returns. The call is refused if the member's address is unknown.
     */
    public void ask(Member member, Request request, Call call, Consumer<CallResult> done) {
        Optional<Contact> contact = contacts.apply(member.node());
        if (contact.isPresent()) {
            rpc.call(contact.get(), request, request.isForAnyDisk() ? call : call.forVoteOf(member.disk()), done);
        } else {
            loop.execute(() -> done.accept(new CallResult.Refused("the node's address is unknown")));
        }
    }
}
