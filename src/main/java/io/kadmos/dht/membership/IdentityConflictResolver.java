package io.kadmos.dht.membership;

import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SequencedMap;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;

import io.kadmos.dht.call.Call;
import io.kadmos.dht.id.Contact;
import io.kadmos.dht.id.Id;
import io.kadmos.dht.membership.peer.AddressBook;
import io.kadmos.dht.membership.peer.MembershipContext;
import io.kadmos.dht.membership.peer.MembershipSettings;
import io.kadmos.dht.membership.peer.Peer;
import io.kadmos.dht.message.Introduction;
import io.kadmos.dht.message.Request;
import io.kadmos.dht.message.Response;
import io.kadmos.dht.message.Response.Disagrees;
import io.kadmos.dht.message.Response.Disagrees.Cause;
import io.kadmos.dht.record.NodeState;
import io.kadmos.dht.rpc.CallResult;

/**
 * Decides which of two processes is the node whose name both bear. The known one stays as long as it answers at its
 * known address (protocol.md W12, B8).
 *
 * <p>Another disk takes the place of a known disk that does not answer once. Another start of the same disk, which
 * would vote for the same member, has to wait until the known start has left several questions unanswered, one after
 * the other, and was not heard in the meantime; or says itself that it has given way. That the known start is suspect
 * is not enough, for many questions can get lost in one moment. The start that lost is remembered, up to
 * {@link #MAX_LOSERS} of them: this node answers it nothing any more but that it lost, even when the winner is silent.
 */
final class IdentityConflictResolver {

    static final int MAX_LOSERS = 256;

    private final AddressBook book;
    private final MembershipContext context;
    private final Supplier<Introduction> introduction;
    private final Duration patience;
    /** So many questions in a row does a process with the same disk leave unanswered before it is taken for gone. */
    private final int unansweredOfTheGone;
    private final Consumer<HandshakeResult> met;
    private final Consumer<Contact> greet;
    /** The nodes about which a question is open. The set is never iterated. */
    private final Set<Id> open = new HashSet<>();
    /** The silences that have ended a contest, until a challenger is heard again. At most one for a known node. */
    private final Map<Id, Silence> outlasted = new HashMap<>();
    /** The start number of each process that lost, by its contact; the earliest loser first. */
    private final SequencedMap<Contact, Long> losers = new LinkedHashMap<>();

    IdentityConflictResolver(AddressBook book, MembershipContext context, Supplier<Introduction> introduction,
            MembershipSettings settings, Consumer<HandshakeResult> met, Consumer<Contact> greet) {
        this.book = book;
        this.context = context;
        this.introduction = introduction;
        this.patience = settings.callTimeout().dividedBy(2);
        this.unansweredOfTheGone = settings.missedPings();
        this.met = met;
        this.greet = greet;
    }

    /**
     * A known process has left all questions unanswered, the last of which was asked at an uptime.
     *
     * @param challenger the start for whose sake it was asked; another one may come much later
     */
    private record Silence(Peer known, Duration since, long challenger) {}

    /** A process that claims to be a known node, and what becomes of it. */
    record Challenger(Contact contact, Introduction introduction, Consumer<Response> answer) {

        private Challenger answered() {
            return new Challenger(contact, introduction, _ -> {});
        }
    }

    /**
     * Whether a process at this contact lost against another one with the same disk. A later process may have won its
     * place there since.
     */
    boolean hasLost(Contact contact) {
        return losers.containsKey(contact) && book.peer(contact.id())
                .filter(known -> book.holderOf(known).equals(contact)).isEmpty();
    }

    /**
     * Asks the known process. The challenger is accepted if the known one is gone, and refused if it answers. While
     * this is open, the challenger is told {@code Busy}, and it may be accepted later all the same.
     */
    void decide(Peer known, Challenger challenger) {
        if (lostBefore(known, challenger)) {
            challenger.answer.accept(diskTaken(book.holderOf(known)));
        } else if (hasOutlasted(known, challenger)) {
            accept(known, challenger);
        } else if (open.add(known.id())) {
            ask(known, challenger, 0);
        } else {
            challenger.answer.accept(new Response.Busy());
        }
    }

    private void ask(Peer known, Challenger challenger, int unanswered) {
        Duration began = context.loop().uptime();
        Request question = new Request.Hello(introduction.get(), challenger.contact.endpoint());
        context.caller().call(book.holderOf(known), question, Call.within(patience), result -> {
            int silences = wasHeardSince(began, known) ? 0 : unanswered + 1;
            if (isAnswer(result) || !isSameStart(known, challenger)) {
                open.remove(known.id());
                decide(known, challenger, result);
            } else if (silences >= unansweredOfTheGone) {
                open.remove(known.id());
                awaitChallenger(new Silence(known, began, challenger.introduction.start()), challenger);
            } else {
                challenger.answer.accept(new Response.Busy());
                Duration rest = began.plus(patience).minus(context.loop().uptime());
                context.loop().schedule(rest.isNegative() ? Duration.ZERO : rest,
                        () -> ask(known, challenger.answered(), silences));
            }
        });
    }

    /** It may have ended or given way while it waited: it wins when it answers this greeting, or greets again. */
    private void awaitChallenger(Silence silence, Challenger challenger) {
        outlasted.values().removeIf(earlier -> !isStillSilent(earlier));
        outlasted.put(silence.known.id(), silence);
        challenger.answer.accept(new Response.Busy());
        greet.accept(challenger.contact);
    }

    private boolean hasOutlasted(Peer known, Challenger challenger) {
        Silence silence = outlasted.remove(known.id());
        return silence != null && silence.challenger == challenger.introduction.start() && isStillSilent(silence);
    }

    private boolean isStillSilent(Silence silence) {
        return isStillKnown(silence.known) && !wasHeardSince(silence.since, silence.known);
    }

    private void decide(Peer known, Challenger challenger, CallResult result) {
        if (result instanceof CallResult.Answered(Response.Welcome(Introduction present), Duration _)
                && keepsThePlace(present, known, challenger)) {
            if (isStillKnown(known)) {
                book.succeed(book.holderOf(known), present.start());
            }
            refuse(known, challenger);
        } else if (isStillKnown(known)) {
            accept(known, challenger);
        } else {
            challenger.answer.accept(new Response.Busy());
        }
    }

    /** The known process does, and so does a later start at its address against a challenger from elsewhere. */
    private boolean keepsThePlace(Introduction present, Peer known, Challenger challenger) {
        boolean isRestart = present.disk().equals(known.disk()) && present.isOfAnotherProcess(challenger.introduction)
                && !challenger.contact.equals(book.holderOf(known));
        return present.state() != NodeState.GONE && (isRestart || !present.isOfAnotherProcess(known.introduction()));
    }

    private void refuse(Peer known, Challenger challenger) {
        met.accept(new HandshakeResult.DuplicateName(known));
        if (!known.disk().equals(challenger.introduction.disk())) {
            challenger.answer.accept(nameTaken(known.introduction()));
            return;
        }
        lose(challenger.contact, challenger.introduction, book.holderOf(known));
        challenger.answer.accept(diskTaken(book.holderOf(known)));
    }

    private void accept(Peer known, Challenger challenger) {
        if (known.disk().equals(challenger.introduction.disk())) {
            lose(book.holderOf(known), known.introduction(), challenger.contact);
            book.succeed(challenger.contact, challenger.introduction.start());
        } else {
            book.forget(known.id());
        }
        losers.remove(challenger.contact);
        challenger.answer.accept(new Response.Welcome(introduction.get()));
        greet.accept(challenger.contact);
    }

    /** Two processes at one address are one after the other: a late message of the earlier one must not count. */
    private void lose(Contact loser, Introduction theirs, Contact winner) {
        if (!loser.equals(winner) && losers.putLast(loser, theirs.start()) == null && losers.size() > MAX_LOSERS) {
            losers.pollFirstEntry();
        }
    }

    /** What such a start has missed since is on the winner's disk only. */
    private boolean lostBefore(Peer known, Challenger challenger) {
        long start = challenger.introduction.start();
        return start != 0 && known.disk().equals(challenger.introduction.disk())
                && losers.containsValue(start);
    }

    /** Whether both have one disk, and nothing but an answer tells which of them has it now. */
    private boolean isSameStart(Peer known, Challenger challenger) {
        return known.disk().equals(challenger.introduction.disk()) && isStillKnown(known)
                && book.peer(known.id()).filter(peer -> peer.state() != NodeState.GONE).isPresent();
    }

    /** What is heard at the known address does not speak for a start that is elsewhere. */
    private boolean wasHeardSince(Duration uptime, Peer known) {
        return book.peer(known.id()).filter(peer -> book.holderOf(peer).equals(peer.contact()))
                .filter(peer -> peer.lastHeard().uptime().compareTo(uptime) >= 0).isPresent();
    }

    private boolean isStillKnown(Peer known) {
        return book.peer(known.id()).filter(peer -> !peer.introduction().isOfAnotherProcess(known.introduction()))
                .isPresent();
    }

    static Disagrees nameTaken(Introduction bearer) {
        return new Disagrees(Cause.NAME_TAKEN, "another living node bears the name " + bearer.nodeName()
                + ", with the disk " + bearer.disk().hex());
    }

    static Disagrees diskTaken(Contact bearer) {
        return new Disagrees(Cause.DISK_TAKEN, "the process at " + bearer.endpoint());
    }

    /** The known process, or another one at its address, says who it is; one that has given way is gone. */
    private static boolean isAnswer(CallResult result) {
        return result instanceof CallResult.Answered(Response.Welcome _, Duration _);
    }
}
