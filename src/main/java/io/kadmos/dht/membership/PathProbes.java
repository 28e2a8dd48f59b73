package io.kadmos.dht.membership;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import io.kadmos.dht.call.Call;
import io.kadmos.dht.id.Id;
import io.kadmos.dht.membership.peer.AddressBook;
import io.kadmos.dht.membership.peer.MembershipContext;
import io.kadmos.dht.membership.peer.MembershipSettings;
import io.kadmos.dht.membership.peer.Peer;
import io.kadmos.dht.message.Request.ProbePath;
import io.kadmos.dht.rpc.CallResult;
import io.kadmos.dht.runtime.EventLoop.Timer;

/**
 * Detects paths that carry small datagrams and drop large ones. This happens when the MTU of a link is smaller than
 * both ends assume (a black hole, RFC 8899 §4.3). Small values work over such a path, and larger values do not.
 *
 * <p>
 * Once per probe interval, this node sends a full-size datagram to one live node, which responds with a datagram of the
 * same size. If the node does not respond but other traffic from it arrives, it has missed the probe and is probed
 * again next. After {@link #MISSES} consecutive misses, the path is reported until a probe succeeds. A completely
 * silent node does not count as a miss. Neither does a rejected call, because the probe may never have left this node.
 */
final class PathProbes {

    static final int MISSES = 3;
    /** Number of paths tracked: enough to distinguish one bad path from a bad link next to this node. */
    static final int REMEMBERED = 8;

    private static final Logger LOG = LoggerFactory.getLogger(PathProbes.class);

    private final AddressBook book;
    private final MembershipSettings settings;
    private final MembershipContext context;
    /** The misses in a row, by node; the path that was first probed earliest comes first. */
    private final Map<Id, Integer> misses = new LinkedHashMap<>();

    private @Nullable Id latest;
    private boolean isAsking;
    private @Nullable Timer timer;

    PathProbes(AddressBook book, MembershipSettings settings, MembershipContext context) {
        this.book = book;
        this.settings = settings;
        this.context = context;
    }

    void start() {
        timer = context.loop().schedule(settings.probeInterval(), this::tick);
    }

    void close() {
        if (timer != null) {
            timer.cancel();
        }
    }

    NarrowPaths narrow() {
        List<Id> known = misses.keySet().stream().filter(this::isLiving).toList();
        List<String> names = known.stream().filter(this::isNarrow)
                .map(id -> book.peer(id).map(Peer::name).orElse(id.shortHex())).toList();
        return new NarrowPaths(names, names.size() * 2 > known.size());
    }

    private void tick() {
        if (!isAsking) {
            next().ifPresent(this::ask);
        }
        start();
    }

    /**
     * The node of the latest probe if its path is still undecided; otherwise the next live node in ID order, wrapping
     * around.
     */
    private Optional<Peer> next() {
        Optional<Peer> doubtful = Optional.ofNullable(latest).filter(this::isDoubtful).flatMap(book::peer);
        return doubtful.or(() -> Optional.ofNullable(latest).flatMap(book::livingAfter))
                .or(() -> book.livingAfter(Id.ZERO));
    }

    private void ask(Peer peer) {
        Duration begin = context.loop().uptime();
        latest = peer.id();
        isAsking = true;
        context.caller().call(peer.contact(), ProbePath.filling(context.datagramMessageBytes()),
                Call.within(settings.callTimeout()),
                result -> {
                    isAsking = false;
                    judge(peer.id(), begin, result);
                });
    }

    private void judge(Id id, Duration begin, CallResult result) {
        boolean wasNarrow = isNarrow(id);
        if (result instanceof CallResult.Responded) {
            remember(id, 0);
        } else if (result instanceof CallResult.TimedOut && wasHeardSince(id, begin)) {
            remember(id, Math.min(MISSES, misses.getOrDefault(id, 0) + 1));
        }
        if (isNarrow(id) != wasNarrow) {
            publish(id);
        }
    }

    private void remember(Id id, int inARow) {
        misses.put(id, inARow);
        if (misses.size() > REMEMBERED) {
            misses.remove(misses.keySet().iterator().next());
        }
    }

    private void publish(Id id) {
        String name = book.peer(id).map(Peer::name).orElse("");
        if (isNarrow(id)) {
            LOG.warn("path MTU too small: large datagrams are lost, small ones arrive name={} peer={}", name, id);
        } else {
            LOG.info("path MTU recovered: large datagrams arrive again name={} peer={}", name, id);
        }
    }

    private boolean isNarrow(Id id) {
        return misses.getOrDefault(id, 0) >= MISSES;
    }

    private boolean isDoubtful(Id id) {
        int inARow = misses.getOrDefault(id, 0);
        return inARow > 0 && inARow < MISSES && isLiving(id);
    }

    private boolean isLiving(Id id) {
        return book.peer(id).filter(peer -> !peer.isSuspect()).isPresent();
    }

    private boolean wasHeardSince(Id id, Duration begin) {
        return book.peer(id).filter(peer -> peer.lastHeard().uptime().compareTo(begin) > 0).isPresent();
    }
}
