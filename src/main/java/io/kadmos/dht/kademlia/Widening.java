package io.kadmos.dht.kademlia;

import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;

import io.kadmos.dht.id.Id;
import io.kadmos.dht.kademlia.Candidate.Progress;
import io.kadmos.dht.message.Response;

/**
 * Finds live nodes that dead contacts have displaced from all responses. A response lists the
 * {@link Response#MAX_CONTACTS} contacts closest to the target. If some of these are dead, the same number of live
 * nodes, the next closest ones, appear in no response.
 *
 * <p>
 * The subtree of bit b holds the IDs that share exactly b leading bits with the target. The missing nodes are in the
 * subtree of the farthest reported contact, or in the next farther subtrees. Within the subtree of bit b, the nodes
 * closest to the target are those closest to the target with bit b inverted. The lookup therefore requests the nodes
 * closest to that point from α of the contacts nearest to it, one subtree after another, until k contacts are certain
 * to be the closest. This departs from the paper, whose lookups return fewer or farther nodes in this situation
 * (protocol.md W13).
 */
final class Widening {

    private final Id target;
    private final Shortlist shortlist;
    private final int k;
    private final int alpha;
    /** The bit of the first subtree queried; negative before widening starts. */
    private int firstBit = -1;
    /** The bit of the latest subtree queried; never greater than the first, and farther from the target. */
    private int lastBit;
    private final Queue<Candidate> toAsk = new ArrayDeque<>();
    /** Searched and counted, never iterated, so its order does not matter. */
    private final Set<Id> awaited = new HashSet<>();

    Widening(Id target, Shortlist shortlist, int k, int alpha) {
        this.target = target;
        this.shortlist = shortlist;
        this.k = k;
        this.alpha = alpha;
    }

    /**
     * Whether to query this contact before widening: either no missing node can be nearer to the target than the
     * contact, or widening has started for the current horizon.
     */
    boolean comesAfter(Candidate candidate) {
        return hasBegun() || isWithinReach(candidate);
    }

    /**
     * The next request: which contact to query for which point. Called when the lookup has no contact to query first.
     * Empty if widening is not needed or must wait for responses.
     */
    Optional<LookupStep.Ask> next() {
        if (toAsk.isEmpty() && !isAwaited() && isNeeded()) {
            proceed();
        }
        return Optional.ofNullable(toAsk.peek())
                .map(candidate -> new LookupStep.Ask(candidate.contact(), candidate.hop() + 1, point()));
    }

    /** Records that the contact returned by {@link #next} is being queried. */
    void asked() {
        awaited.add(toAsk.remove().contact().id());
    }

    /** Reports that a contact responded, failed or is overdue. Returns whether widening was waiting for it. */
    boolean ended(Id id) {
        return awaited.remove(id);
    }

    /** How many widening requests count towards α. */
    int requestsInFlight() {
        return awaited.size();
    }

    /**
     * Whether more than half of the α requests are still pending. Contacts close to one point know mostly the same
     * nodes, so there is no need to wait for the rest.
     */
    boolean isAwaited() {
        return awaited.size() > alpha / 2;
    }

    /** Whether a subtree remains to be queried, and fewer than k contacts are certain to be the closest. */
    private boolean isNeeded() {
        boolean isAllWithinReach = shortlist.all().size() < Response.MAX_CONTACTS || (hasBegun() && lastBit == 0);
        return !isAllWithinReach
                && shortlist.closest(k, Candidate::isViableAndOnTime).stream().filter(this::isWithinReach).count() < k;
    }

    /** Moves to the subtree of the farthest contact named or, if widening has begun, to the next farther subtree. */
    private void proceed() {
        if (hasBegun()) {
            lastBit--;
        } else {
            firstBit = horizonBit();
            lastBit = firstBit;
        }
        toAsk.addAll(closestTo(point()));
    }

    /** Whether widening has started for the current horizon. It restarts when closer contacts move the horizon. */
    private boolean hasBegun() {
        return firstBit >= horizonBit();
    }

    /** Whether every node nearer to the target than this contact must have been named. */
    private boolean isWithinReach(Candidate candidate) {
        Id id = candidate.contact().id();
        return hasBegun() ? target.commonPrefixBits(id) >= lastBit : target.compareDistance(id, horizon()) <= 0;
    }

    private int horizonBit() {
        return Math.min(target.commonPrefixBits(horizon()), Id.BITS - 1);
    }

    /** The farthest contact that a response could include. */
    private Id horizon() {
        return shortlist.at(Response.MAX_CONTACTS).contact().id();
    }

    private Id point() {
        return target.flip(lastBit);
    }

    private List<Candidate> closestTo(Id point) {
        return shortlist.all().stream().filter(candidate -> candidate.is(Progress.ANSWERED))
                .sorted(Comparator.comparing(candidate -> candidate.contact().id(), point.nearestFirst()))
                .limit(alpha).toList();
    }
}
