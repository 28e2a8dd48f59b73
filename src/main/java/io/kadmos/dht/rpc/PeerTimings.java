package io.kadmos.dht.rpc;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.SequencedMap;

import io.kadmos.dht.channel.RoundTripEstimator;
import io.kadmos.dht.id.Id;

/**
 * The timings of the {@link #MAX_PEERS} most recently called peers (protocol.md W9). A peer with calls in flight is
 * never evicted, so the limit can be exceeded temporarily. Event loop only.
 */
final class PeerTimings {

    /** Maximum number of peers tracked. The least recently called peer is evicted first. */
    static final int MAX_PEERS = 4_096;
    /** Hedging sooner than this would double the work of a healthy cluster. */
    static final Duration MIN_HEDGE = Duration.ofMillis(10);

    /** Below this, the pauses of a busy peer look like silence. */
    private static final long MIN_OVERDUE_NANOS = 4_000_000;

    /** A peer that accepts nothing for this long is stalled, not busy. */
    private static final long STALLED_NANOS = 1_000_000_000;

    /** The least recently called peer comes first. */
    private final SequencedMap<Id, PeerTiming> known = new LinkedHashMap<>(16, 0.75f, true);
    /** The round trips of all peers together: the expectation for a peer that was never measured. */
    private final RoundTripEstimator all = new RoundTripEstimator();

    /** The timing of a peer that the client is about to call. */
    PeerTiming of(Id id) {
        PeerTiming peer = known.computeIfAbsent(id, _ -> new PeerTiming(all));
        while (known.size() > MAX_PEERS && known.firstEntry().getValue().inFlight() == 0) {
            known.pollFirstEntry();
        }
        return peer;
    }

    /** A peer's round-trip estimate, or the estimate across all peers if this peer has not been called. */
    RoundTripEstimator roundTrip(Id id) {
        PeerTiming peer = known.get(id);
        return peer == null ? all : peer.roundTrip();
    }

    long lowestRoundTripNanos(Id id) {
        PeerTiming peer = known.get(id);
        return peer == null ? 0 : peer.lowest().nanos();
    }

    /** Records the round trip of a request that was sent once. */
    void responded(PeerTiming peer, long roundTripNanos) {
        peer.roundTrip().sample(roundTripNanos);
        all.sample(roundTripNanos);
    }

    /** The time after which a peer's response is overdue: few responses take longer. */
    Duration hedgeDelay(Id id) {
        return Duration.ofNanos(Math.max(MIN_HEDGE.toNanos(), roundTrip(id).overdueNanos()));
    }

    /** Whether a response from the peer is overdue; see {@link Rpc#isOverdue}. */
    boolean isOverdue(Id id) {
        PeerTiming peer = known.get(id);
        return peer != null && peer.isOverdue();
    }

    long overdueNanos(Id id, long nowNanos) {
        PeerTiming peer = known.get(id);
        return peer == null ? 0 : peer.overdueNanos(nowNanos);
    }

    /** Whether the peer has many calls to answer and still accepts records; see {@link Rpc#isBusy}. */
    boolean isBusy(Id id, long nowNanos) {
        PeerTiming peer = known.get(id);
        return peer != null && peer.inFlight() >= RpcClient.MAX_IN_FLIGHT_PER_PEER / 2 && !isStalled(id, nowNanos);
    }

    /** Whether the peer has had open calls for a while, and has accepted no record meanwhile. */
    boolean isStalled(Id id, long nowNanos) {
        PeerTiming peer = known.get(id);
        return peer != null && peer.inFlight() > 0 && nowNanos - peer.progressNanos() >= STALLED_NANOS;
    }

    /**
     * How long to wait for the response to a small request. This is shorter than the hedge delay of a read, because
     * querying another node costs less. Timeout backoff from earlier silence is ignored.
     */
    RpcTimeouts waitLimit(Id id) {
        long overdueNanos = Math.max(MIN_OVERDUE_NANOS, roundTrip(id).overdueNanos());
        long secondCopyNanos = Math.max(RoundTripEstimator.FLOOR_NANOS, overdueNanos);
        return new RpcTimeouts(Duration.ofNanos(overdueNanos), Duration.ofNanos(secondCopyNanos + overdueNanos));
    }

    int count() {
        return known.size();
    }
}
