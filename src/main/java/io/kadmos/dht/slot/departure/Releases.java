package io.kadmos.dht.slot.departure;

import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

import io.kadmos.dht.id.Contact;
import io.kadmos.dht.message.Request.AskRelease;
import io.kadmos.dht.message.Response;
import io.kadmos.dht.record.Configuration;
import io.kadmos.dht.record.Decree;
import io.kadmos.dht.record.Member;
import io.kadmos.dht.record.ReplicaState;
import io.kadmos.dht.record.SlotState;
import io.kadmos.dht.rpc.CallResult;
import io.kadmos.dht.rpc.HandlerRegistry;
import io.kadmos.dht.slot.SlotContext;

/**
 * The last step of a drain: the members of slots with one or two members release the node that wants to leave
 * (protocol.md T12). Such a slot cannot do without any member, and its members may have decided on that node without
 * its knowing. This node asks when it drains, and answers when another one does. Event loop only.
 */
public final class Releases {

    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(1);

    private final SlotContext context;
    private final Supplier<Stream<List<Member>>> proposed;
    /** Asked for membership only, never iterated. */
    private final Set<Member> releasedBy = new HashSet<>();
    /** Asked for membership only, never iterated. */
    private final Set<Member> beingAsked = new HashSet<>();
    private boolean isSecondRound;

    /**
     * Nobody has released this node yet.
     *
     * @param proposed the next members in each change that this node is proposing at the moment
     */
    public Releases(SlotContext context, Supplier<Stream<List<Member>>> proposed) {
        this.context = context;
        this.proposed = proposed;
    }

    /** Begins to answer nodes that want to leave. */
    public void register(HandlerRegistry server) {
        server.on(AskRelease.class, this::answer);
    }

    /** The members that have yet to release this node. */
    List<Member> awaited() {
        return context.table().configurations().stream().map(Configuration::members).filter(Configuration::needsAll)
                .flatMap(List::stream).distinct()
                .filter(member -> !member.node().equals(context.self().node()) && !releasedBy.contains(member))
                .toList();
    }

    /**
     * Asks those that are awaited. Only while this node drains: then no change that names it can begin (protocol.md
     * T11). When all have released it, they are asked once more: one may since have accepted the last proposal of
     * another.
     */
    void ask() {
        if (!isSecondRound && !releasedBy.isEmpty() && awaited().isEmpty()) {
            isSecondRound = true;
            releasedBy.clear();
        }
        awaited().stream().filter(beingAsked::add).forEach(member -> context.calls().ask(member,
                new AskRelease(context.self().disk()), CALL_TIMEOUT, result -> answered(member, result)));
    }

    private void answered(Member member, CallResult result) {
        beingAsked.remove(member);
        // A member that does not know the question would keep this node until it is upgraded.
        if (result instanceof CallResult.Answered(Response.Released(), _) || result.equals(CallResult.UNSUPPORTED)) {
            releasedBy.add(member);
        }
    }

    private void answer(AskRelease question, Contact caller, Consumer<Response> answer) {
        answer.accept(needs(new Member(caller.id(), question.disk()))
                ? new Response.Disagrees("a slot of one or two members names this disk, or is about to")
                : new Response.Released());
    }

    private boolean needs(Member leaver) {
        return Stream.concat(proposed.get(), context.table().states().stream().flatMap(this::decided))
                .anyMatch(members -> Configuration.needsAll(members) && members.contains(leaver));
    }

    /** The members of a slot in which this node has a part, and those that it has accepted as the next ones. */
    private Stream<List<Member>> decided(SlotState state) {
        boolean hasPart = state.replica() != ReplicaState.INACTIVE || state.current().contains(context.self());
        return Stream.concat(Stream.of(state.current().members()).filter(_ -> hasPart),
                Stream.ofNullable(state.accepted()).map(Decree::members));
    }
}
