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
import java.util.function.UnaryOperator;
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
 * Combines the times that other nodes report into a time that this node can trust (protocol.md G6, W14). It is the only
 * source of the time used for expiry, and it supplies the evidence for the hybrid clock. Event loop only.
 */
public final class ClusterTime implements HybridClock.Evidence, Rpc.Readings {

    /** How long the number of other members is cached, because counting them visits every slot. */
    private static final Duration COUNTED_FOR = Duration.ofSeconds(1);

    /** Short sleeps are accounted for too, so that their sum cannot confirm a later jump. */
    private static final long MIN_SLEEP_MILLIS = 1_000;
    private static final Logger LOG = LoggerFactory.getLogger(ClusterTime.class);

    private final AddressBook book;
    private final Supplier<Moment> clock;
    /** Returns the part of a forward jump of the wall clock that the machine has slept. */
    private final UnaryOperator<Duration> sleeps;
    /** The wall clocks of the other nodes, whether correct or not. */
    private final ClockOffsets wallClocks = new ClockOffsets(ClockOffsets.MAX_ROUND_TRIP);
    private final AgreedTime agreed;
    /** Counts the other nodes that are members of slots; empty while no slot is known. */
    private final Supplier<OptionalInt> otherMembers;
    /** The latest rejected HLC timestamps, by sender. Only nodes in the address book are included. */
    private final Map<Id, Long> refused = new LinkedHashMap<>();
    /** The nodes for which this node's HLC timestamps are too far ahead. */
    private final Set<Id> outrun = new LinkedHashSet<>();

    private OptionalInt others = OptionalInt.empty();
    private Duration countedAt = Duration.ZERO;
    /** How far the wall clock is from the median of all clocks, as last measured. */
    private Skew skew = Skew.NONE;

    public ClusterTime(AddressBook book, Supplier<Moment> clock, UnaryOperator<Duration> sleeps,
            Supplier<OptionalInt> otherMembers) {
        this.book = book;
        this.clock = clock;
        this.sleeps = sleeps;
        this.otherMembers = otherMembers;
        this.agreed = new AgreedTime(clock.get());
    }

    /**
     * The time that every role uses to decide what has expired. It is unknown while this node reports clock skew, and
     * after a start or a wall clock step until other nodes have confirmed the time.
     */
    public TrustedTime trusted() {
        Moment now = check();
        return agreed.isConfirmed() && skew.isTrusted()
                ? TrustedTime.of(agreed.at(now), agreed.counted(now))
                : TrustedTime.UNKNOWN;
    }

    /** Whether this node needs input from other nodes: its time is unknown, or differs from its wall clock. */
    public boolean isInDoubt() {
        Moment now = check();
        return !agreed.isConfirmed() || Skew.isTooFar(agreed.lead(now));
    }

    /**
     * How far this node's wall clock is from those of the known nodes or, if they are inconclusive, from the agreed
     * time.
     */
    public Skew skew() {
        Moment now = check();
        Duration step = agreed.lead(now);
        return skew.isTrusted() && Skew.isTooFar(step) ? new Skew(step, Skew.Level.ALARM) : skew;
    }

    /** Records another node's wall clock. */
    public void reported(Id node, long wallMillis, Duration roundTrip) {
        Moment now = check();
        wallClocks.measured(node, wallMillis, roundTrip, now.uptime());
        skew = wallClocks.skew(now);
    }

    /** Records another node's response to a ping. */
    public void reported(Id node, Response.Pong pong, Duration roundTrip) {
        reported(node, pong.wallMillis(), roundTrip);
        Moment now = check();
        agreed.reported(node, pong.agreedMillis(), roundTrip, now);
        decide(now);
    }

    /** This node's response to a ping. */
    public Response.Pong pong() {
        Moment now = check();
        return new Response.Pong(now.wall().toEpochMilli(), agreed.own(now).wall().toEpochMilli());
    }

    /** Records that another node no longer responds. */
    public void silent(Id node) {
        wallClocks.forget(node);
        agreed.forget(node);
    }

    /**
     * Ignores senders that are not nodes of this cluster. A new node rejects every timestamp until it has agreed on a
     * time, so the warning is logged only if the timestamp is also far ahead of this node's wall clock.
     */
    @Override
    public void refused(Id node, long hlc) {
        outrun.remove(node);
        Optional<Peer> peer = book.peer(node);
        if (peer.isPresent() && refused.put(node, hlc) == null
                && HybridClock.time(hlc).isAfter(clock.get().wall().plus(HybridClock.MAX_LEAD))) {
            LOG.warn("clock-skew of a peer: rejected a timestamp that is too far ahead name={} peer={}"
                    + " reading={}; synchronise the clock of that node", peer.get().name(), peer.get().contact(),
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

    /** Whether this node's HLC timestamps are so far ahead that most other nodes reject its ballots. */
    public boolean isOutOfReach() {
        if (outrun.isEmpty()) {
            return false;
        }
        List<Id> voters = voters();
        return voters.stream().filter(outrun::contains).count() > voters.size() / 2;
    }

    @Override
    public Optional<Instant> time() {
        Moment now = check();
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

    /** The other nodes that are serving. */
    private List<Id> voters() {
        return book.peers().stream()
                .filter(peer -> peer.state().serves())
                .map(Peer::id).toList();
    }

    /** The current moment, after checking for a wall clock step. */
    Moment check() {
        Moment now = clock.get();
        boolean isFirstCount = others.isEmpty();
        if (isFirstCount || now.uptime().minus(countedAt).compareTo(COUNTED_FOR) >= 0) {
            others = otherMembers.get();
            countedAt = now.uptime();
        }
        boolean isAlone = others.isPresent() && others.getAsInt() == 0;
        if (isAlone) {
            forgetTimesOfDay(); // otherwise the times of departed nodes would count forever
        }
        long jumpMillis = agreed.jumpMillis(now);
        Duration sleep = jumpMillis < MIN_SLEEP_MILLIS ? Duration.ZERO : sleeps.apply(Duration.ofMillis(jumpMillis));
        if (sleep.isPositive()) {
            agreed.slept(sleep, now);
        }
        if (agreed.check(now, isAlone)) {
            forgetTimesOfDay();
            logStep(now, Duration.ofMillis(jumpMillis), sleep);
        }
        if (isFirstCount) {
            decide(now);
        }
        return now;
    }

    private void logStep(Moment now, Duration jump, Duration sleep) {
        if (sleep.isPositive() && !Skew.isTooFar(jump.minus(sleep))) {
            LOG.info("the machine has slept for {} s, which counts towards all TTLs", sleep.toSeconds());
        } else {
            LOG.warn("clock-step: wall clock jumped to {} (expected {}); TTLs follow the monotonic clock until the time"
                    + " is confirmed; check the clock", now.wall(), agreed.at(now));
        }
    }

    /**
     * Updates the agreed time, if the size of the cluster is known. A node that does not know its cluster yet cannot
     * determine the size of a majority.
     */
    private void decide(Moment now) {
        others.ifPresent(count -> agreed.decide(now, count));
    }

    private void forgetTimesOfDay() {
        wallClocks.clear();
        skew = Skew.NONE;
    }
}
