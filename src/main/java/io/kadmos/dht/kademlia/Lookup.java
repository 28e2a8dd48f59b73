package io.kadmos.dht.kademlia;

import java.util.List;
import java.util.Optional;

import io.kadmos.dht.id.Contact;
import io.kadmos.dht.id.Id;
import io.kadmos.dht.kademlia.Candidate.Progress;
import io.kadmos.dht.message.Response;

/**
 * The state machine of one iterative lookup (Kademlia §2.3; protocol.md W13). It performs no I/O: it returns which
 * contact to query, and its driver reports the result. It queries the closest known contacts, α at a time, and finishes
 * when the k closest contacts have responded, excluding those that failed or were abandoned. Event loop only.
 *
 * <p>
 * The lookup handles these faults:
 * <ul>
 * <li>A response lists dead or invented contacts. A contact counts only after it has responded itself.
 * <li>A contact is silent. Once it is overdue, it no longer counts towards α, and another contact is queried. Once it
 * is abandoned, the lookup may finish without it. If more contacts are silent than have responded, the fault may be
 * local, so the lookup waits for all of them.
 * <li>Dead contacts displace live ones from the responses. See {@link Widening}.
 * <li>A response lists too many contacts. The lookup takes at most {@link Response#MAX_CONTACTS} per response, and
 * limits the shortlist and the number of requests.
 * <li>A response lists a stale address. A contact that is silent there is retried once, at another reported address.
 * </ul>
 */
public final class Lookup {

    /** The request limit, in multiples of k. With 10% dead contacts among 10,000 nodes, a lookup needs less than 2k. */
    static final int REQUESTS_PER_RESULT = 4;
    /** The shortlist limit, in multiples of k. Farther contacts would be queried only if all nearer ones were dead. */
    static final int CANDIDATES_PER_RESULT = 10;

    private final Id self;
    private final Id target;
    private final int k;
    private final int alpha;
    private final Shortlist shortlist;
    private final Widening widening;

    private int requests;
    private int hops;
    private boolean isFound;

    /** A lookup by {@code self} that starts with the closest contacts of its own routing table. */
    public Lookup(Id self, Id target, List<Contact> start, int k, int alpha) {
        this.self = self;
        this.target = target;
        this.k = k;
        this.alpha = alpha;
        this.shortlist = new Shortlist(target, CANDIDATES_PER_RESULT * k);
        this.widening = new Widening(target, shortlist, k, alpha);
        start.forEach(contact -> addCandidate(contact, 1));
    }

    /** The next step. The driver calls this again after every {@code Ask} and after every report. */
    public LookupStep next() {
        if (isFound) {
            return requestsInFlight() > 0 ? new LookupStep.Wait() : done(LookupEnd.FOUND);
        }
        Optional<LookupStep.Ask> nextRequest = nextRequest();
        if (nextRequest.isEmpty()) {
            return isOver() ? done(responded() < k ? LookupEnd.EXHAUSTED : LookupEnd.CONVERGED) : new LookupStep.Wait();
        }
        if (requestsInFlight() >= alpha) {
            return new LookupStep.Wait();
        }
        return requests < REQUESTS_PER_RESULT * k ? ask(nextRequest.get()) : endWithoutAsking();
    }

    /** Reports that a contact responded with these contacts. An unsolicited or late response is ignored. */
    public void responded(Id id, List<Contact> named) {
        Candidate candidate = shortlist.get(id);
        if (candidate != null && candidate.isUnderWay()) {
            candidate.become(Progress.ANSWERED);
            addCandidates(named, candidate.hop());
        } else if (candidate != null && widening.ended(id)) {
            addCandidates(named, candidate.hop() + 1);
        }
    }

    /** Reports that a contact did not respond, or sent an unusable response. */
    public void failed(Id id) {
        Candidate candidate = shortlist.get(id);
        if (candidate != null && candidate.isUnderWay()) {
            candidate.become(Progress.FAILED);
        } else {
            widening.ended(id);
        }
    }

    /** Reports that a contact takes longer than usual: the lookup may ask another one meanwhile. */
    public void overdue(Id id) {
        Candidate candidate = shortlist.get(id);
        if (candidate != null && candidate.is(Progress.WAITING)) {
            candidate.become(Progress.OVERDUE);
        } else {
            widening.ended(id);
        }
    }

    /** Reports that a contact has been overdue for so long that it is probably dead: the lookup may end without it. */
    public void abandoned(Id id) {
        Candidate candidate = shortlist.get(id);
        if (candidate != null && candidate.is(Progress.OVERDUE)) {
            candidate.become(Progress.ABANDONED);
        }
    }

    /**
     * Reports that a node returned the sought value. The lookup queries no further contacts, and waits only for
     * responses that are not overdue.
     */
    public void found() {
        isFound = true;
    }

    private void addCandidates(List<Contact> named, int hop) {
        hops = Math.max(hops, hop);
        named.stream().limit(Response.MAX_CONTACTS).forEach(contact -> addCandidate(contact, hop + 1));
    }

    private void addCandidate(Contact contact, int hop) {
        if (!contact.id().equals(self)) {
            shortlist.add(contact, hop);
        }
    }

    /** The next request, if any: to the closest contact not yet queried, or one that widens the lookup. */
    private Optional<LookupStep.Ask> nextRequest() {
        Optional<Candidate> heardOf = shortlist.closest(k, Candidate::isViableAndOnTime).stream()
                .filter(candidate -> candidate.is(Progress.HEARD_OF)).findFirst();
        return responded() == 0 || heardOf.filter(widening::comesAfter).isPresent()
                ? heardOf.map(candidate -> new LookupStep.Ask(candidate.contact(), candidate.hop(), target))
                : widening.next();
    }

    private LookupStep ask(LookupStep.Ask nextRequest) {
        requests++;
        Candidate candidate = shortlist.get(nextRequest.contact().id());
        if (nextRequest.point().equals(target) && candidate != null) {
            candidate.ask();
        } else {
            widening.asked();
        }
        return nextRequest;
    }

    /** Whether the lookup has no response to wait for. */
    private boolean isOver() {
        return !widening.isAwaited() && responded() >= shortlist.count(Candidate::isUnderWay)
                && shortlist.closest(k, Candidate::isViable).stream()
                        .allMatch(candidate -> candidate.is(Progress.ANSWERED));
    }

    private LookupStep endWithoutAsking() {
        boolean isUnderWay = widening.isAwaited() || shortlist.count(Candidate::isUnderWay) > 0;
        return isUnderWay ? new LookupStep.Wait() : done(LookupEnd.TOO_MANY_REQUESTS);
    }

    private LookupStep done(LookupEnd end) {
        List<Contact> closest = shortlist.closest(k, candidate -> candidate.is(Progress.ANSWERED)).stream()
                .map(Candidate::contact)
                .toList();
        return new LookupStep.Done(new LookupResult(closest, hops, requests, end));
    }

    private int responded() {
        return shortlist.count(candidate -> candidate.is(Progress.ANSWERED));
    }

    /** How many requests currently count towards α. */
    private int requestsInFlight() {
        return shortlist.count(candidate -> candidate.is(Progress.WAITING)) + widening.requestsInFlight();
    }
}
