package io.kadmos.dht.membership.clock;

import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import io.kadmos.dht.id.Id;
import io.kadmos.dht.membership.peer.AddressBook;
import io.kadmos.dht.membership.peer.Moment;
import io.kadmos.dht.membership.peer.Peer;
import io.kadmos.dht.message.Response;
import io.kadmos.dht.record.HybridClock;
import io.kadmos.dht.record.TrustedTime;
import io.kadmos.dht.rpc.Rpc;

/**
 * What the other nodes say about the time, and what this node may believe (protocol.md G6, W14): the one door to the
 * time by which it decides what has expired, and the evidence for its hybrid clock. Event loop only.
 */
public final class ClusterTime implements HybridClock.Evidence, Rpc.Readings {

    /** How long the number of other members is kept: to count them means to look at every slot. */
    private static final Duration COUNTED_FOR = Duration.ofSeconds(1);

    private static final Logger LOG = LoggerFactory.getLogger(ClusterTime.class);

    private final AddressBook book;
    private final Supplier<Moment> clock;
    /** The times of day of the others, right or wrong. */
    private final ClockOffsets walls = new ClockOffsets(ClockOffsets.MAX_ROUND_TRIP);
    private final AgreedTime agreed;
    /** The latest readings that were refused, by the nodes that showed them; of nodes in the book only. */
    private final Map<Id, Long> refused = new LinkedHashMap<>();
    /** The nodes for which this one's readings are too far ahead. */
    private final Set<Id> outrun = new LinkedHashSet<>();

    private Supplier<OptionalInt> otherMembers = OptionalInt::empty;
    private OptionalInt others = OptionalInt.empty();
    private Duration countedAt = Duration.ZERO;
    /** How far the time of day is from the median of all, by the last measurement. */
    private Skew skew = Skew.NONE;

    public ClusterTime(AddressBook book, Supplier<Moment> clock) {
        this.book = book;
        this.clock = clock;
        this.agreed = new AgreedTime(clock.get());
    }

    /** Sets how to count the other nodes that are members of slots; empty while no slot is known. */
    public void among(Supplier<OptionalInt> members) {
        otherMembers = members;
    }

    /**
     * The time by which this node decides what has expired; every role asks here. It is unknown while the node says
     * that its clock is wrong, and until the others have confirmed the time after a start or a step of the time of day.
     */
    public TrustedTime trusted() {
        Moment now = look();
        return agreed.isConfirmed() && skew.isTrusted()
                ? TrustedTime.of(agreed.at(now), agreed.counted(now))
                : TrustedTime.UNKNOWN;
    }

    /** Whether this node has to hear from the others: it cannot tell the time, or its time of day shows another one. */
    public boolean isInDoubt() {
        Moment now = look();
        return !agreed.isConfirmed() || Skew.isTooFar(agreed.lead(now));
    }

    /**
     * How far this node's time of day is from those of the nodes it knows or, where they do not tell, from the time
     * that it counts on.
     */
    public Skew skew() {
        Moment now = look();
        Duration step = agreed.lead(now);
        return skew.isTrusted() && Skew.isTooFar(step) ? new Skew(step, Skew.Level.ALARM) : skew;
    }

    /** Another node told its time of day. */
    public void told(Id node, long wallMillis, Duration roundTrip) {
        Moment now = look();
        walls.measured(node, wallMillis, roundTrip, now.uptime());
        skew = walls.skew(now);
    }

    /** Another node answered a ping. */
    public void told(Id node, Response.Pong pong, Duration roundTrip) {
        told(node, pong.wallMillis(), roundTrip);
        Moment now = look();
        agreed.told(node, pong.agreedMillis(), roundTrip, now);
        decide(now);
    }

    /** What this node answers to a ping. */
    public Response.Pong pong() {
        Moment now = look();
        return new Response.Pong(now.wall().toEpochMilli(), agreed.own(now).wall().toEpochMilli());
    }

    /** Another node does not answer any more. */
    public void silent(Id node) {
        walls.forget(node);
        agreed.forget(node);
    }

    /** One that is no node of this cluster is not heard. */
    @Override
    public void refused(Id node, long hlc) {
        outrun.remove(node);
        Optional<Peer> peer = book.peer(node);
        if (peer.isPresent() && refused.put(node, hlc) == null) {
            LOG.warn("clock-skew of a peer: its clock reading is too far ahead and was refused name={} peer={}"
                    + " reading={}: synchronise its clock", peer.get().name(), peer.get().contact(),
                    HybridClock.time(hlc));
        }
        if (refused.size() > AddressBook.MAX_PEERS) {
            refused.remove(refused.keySet().iterator().next());
        }
    }

    @Override
    public void taken(Id node) {
        if (!refused.isEmpty()) {
            refused.remove(node);
        }
        if (!outrun.isEmpty()) {
            outrun.remove(node);
        }
    }

    @Override
    public void outrun(Id node) {
        if (book.peer(node).isPresent()) {
            outrun.add(node);
        }
        if (outrun.size() > AddressBook.MAX_PEERS) {
            outrun.remove(outrun.iterator().next());
        }
    }

    /** Whether this node's readings are too far ahead for most of the others, so that they vote for none of them. */
    public boolean isOutOfReach() {
        if (outrun.isEmpty()) {
            return false;
        }
        List<Id> voters = voters();
        return voters.stream().filter(outrun::contains).count() > voters.size() / 2;
    }

    @Override
    public Optional<Instant> time() {
        Moment now = look();
        return agreed.isKnown() ? Optional.of(agreed.at(now)) : Optional.empty();
    }

    @Override
    public long shown() {
        if (refused.isEmpty()) {
            return 0;
        }
        List<Id> voters = voters();
        List<Long> readings = voters.stream().map(refused::get).filter(reading -> reading != null)
                .sorted(Comparator.reverseOrder()).toList();
        int most = voters.size() / 2 + 1;
        return readings.size() < most ? 0 : readings.get(most - 1);
    }

    /** The other nodes that take part. */
    private List<Id> voters() {
        return book.peers().stream()
                .filter(peer -> peer.state().serves())
                .map(Peer::id).toList();
    }

    /** The present moment, after a look at whether the time of day has stepped. */
    Moment look() {
        Moment now = clock.get();
        boolean isFirstCount = others.isEmpty();
        if (isFirstCount || now.uptime().minus(countedAt).compareTo(COUNTED_FOR) >= 0) {
            others = otherMembers.get();
            countedAt = now.uptime();
        }
        boolean isAlone = others.isPresent() && others.getAsInt() == 0;
        if (isAlone) {
            forgetTimesOfDay(); // those of nodes that have left would count for ever
        }
        if (agreed.look(now, isAlone)) {
            forgetTimesOfDay();
            LOG.warn("clock-step: the time of day of this node has stepped to {}, while it counts on {}: until that is"
                    + " decided, values end by the uptime; check the clock", now.wall(), agreed.at(now));
        }
        if (isFirstCount) {
            decide(now);
        }
        return now;
    }

    /** A node that does not know its cluster yet cannot tell how many are most. */
    private void decide(Moment now) {
        others.ifPresent(count -> agreed.decide(now, count));
    }

    private void forgetTimesOfDay() {
        walls.clear();
        skew = Skew.NONE;
    }
}
