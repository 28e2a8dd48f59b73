package io.kadmos.simulation.runtime;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

import io.kadmos.dht.channel.Link;
import io.kadmos.dht.id.Endpoint;
import io.kadmos.dht.runtime.Transport;

/**
 * Carries encrypted datagrams between the sockets of all machines, and drops, delays, duplicates, reorders and corrupts
 * them. A datagram is delivered to the process that holds the endpoint on arrival, even if another process held the
 * endpoint when the datagram was sent.
 */
public final class SimulatedNetwork {

    /** The payload that an IPv6 network must carry without fragmentation; the initial limit of all paths. */
    public static final int MAX_DATAGRAM_BYTES = 1_200;
    /** The time to send 1,200 bytes at 1 Gbit/s. */
    private static final long NANOS_PER_DATAGRAM = 10_000;
    private static final long SLOW_NANOS = 100_000_000;
    private static final double EXTRA_LOSS_OF_DUPLICATES = 0.1;

    private final Scheduler scheduler;
    private final RandomGenerator random;
    private final Map<Endpoint, Socket> sockets = new HashMap<>();
    private final List<Partition> partitions = new ArrayList<>();
    private final Map<Endpoint, Link> links = new HashMap<>();
    private final Map<Integer, ThinLink> thinLinks = new HashMap<>();
    private Supplier<Link> newLink = Link::wide;
    private Duration distance = Duration.ZERO;
    private NetworkConditions conditions = NetworkConditions.CALM;
    private int pathBytes = MAX_DATAGRAM_BYTES;
    private long carried;
    /** When a datagram between two machines was last lost, altered or delayed. */
    private final Map<Integer, Long> disturbedAtNanos = new HashMap<>();
    private BiConsumer<Endpoint, byte[]> recorder = (to, datagram) -> {};

    SimulatedNetwork(Scheduler scheduler, RandomGenerator random) {
        this.scheduler = scheduler;
        this.random = random;
    }

    /** Opens a socket of a process; it takes the endpoint over from the process that held it before. */
    public Transport open(Endpoint endpoint, int machine, SimulatedLoop loop) {
        Socket socket = new Socket(endpoint, machine, loop);
        sockets.put(endpoint, socket);
        return socket;
    }

    /** Registers a listener that receives every sent datagram and its destination. */
    public void onSend(BiConsumer<Endpoint, byte[]> listener) {
        recorder = listener;
    }

    public void conditions(NetworkConditions changed) {
        conditions = changed;
    }

    /** From now on, silently drops datagrams above this size, and carries all others. */
    public void pathBytes(int bytes) {
        pathBytes = bytes;
    }

    /** From now on, routes all traffic to each endpoint through one link from the supplier. */
    public void links(Supplier<Link> each) {
        links.clear();
        newLink = each;
    }

    /** From now on, routes all traffic to and from a machine through a link; null removes the link. */
    public void thinLink(int machine, @Nullable ThinLink link) {
        thinLinks.put(machine, link);
    }

    /** Cuts links until the partition is healed; partitions are cumulative. */
    public void cut(Partition partition) {
        partitions.add(partition);
    }

    public void heal(Partition partition) {
        partitions.remove(partition);
    }

    /** Whether no link is cut. */
    public boolean isWhole() {
        return partitions.isEmpty();
    }

    /** Heals all partitions and network faults, and removes all bandwidth limits. */
    public void calm() {
        partitions.clear();
        links(Link::wide);
        thinLinks.clear();
        conditions = NetworkConditions.CALM;
    }

    /** The number of datagrams delivered. */
    public long carried() {
        return carried;
    }

    private void send(Socket from, Endpoint to, byte[] datagram) {
        scheduler.note(hash(datagram));
        recorder.accept(to, datagram);
        Socket receiver = sockets.get(to);
        boolean lost = datagram.length > pathBytes || happens(conditions.lossRate())
                || (receiver != null && isCut(from.machine, receiver.machine));
        if (lost) {
            disturbed(from, to);
        } else {
            carry(from, to, datagram);
        }
        if (happens(conditions.duplicateRate()) && !lost && !happens(EXTRA_LOSS_OF_DUPLICATES)) {
            carry(from, to, datagram.clone());
        }
    }

    /** Adds a constant delay to every datagram. Unlike the latency of the conditions, it reorders nothing. */
    public void distance(Duration oneWay) {
        distance = oneWay;
    }

    private boolean isCut(int from, int to) {
        return from != to && partitions.stream().anyMatch(partition -> partition.cuts(from, to));
    }

    private void carry(Socket from, Endpoint to, byte[] datagram) {
        if (happens(conditions.flipRate()) && datagram.length > 0) {
            datagram[random.nextInt(datagram.length)] ^= (byte) (1 << random.nextInt(Byte.SIZE));
            disturbed(from, to);
        }
        from.busyUntilNanos = Math.max(from.busyUntilNanos, scheduler.nowNanos()) + NANOS_PER_DATAGRAM;
        long queued = links.computeIfAbsent(to, _ -> newLink.get()).pass(datagram.length, scheduler.nowNanos());
        Socket receiver = sockets.get(to);
        if (receiver != null && receiver.machine != from.machine) {
            queued = pass(receiver.machine, true, datagram, pass(from.machine, false, datagram, queued));
        }
        if (queued != Link.FULL) {
            long delay = from.busyUntilNanos - scheduler.nowNanos() + queued + conditions.delayNanos(random)
                    + distance.toNanos();
            scheduler.after(delay, () -> arrive(from.endpoint, to, datagram));
            if (delay < SLOW_NANOS) {
                return;
            }
        }
        disturbed(from, to);
    }

    /** Adds the time on the thin link of a machine, if it has one. */
    private long pass(int machine, boolean isInward, byte[] datagram, long queued) {
        ThinLink link = thinLinks.get(machine);
        if (link == null || queued == Link.FULL) {
            return queued;
        }
        long nanos = link.pass(isInward, datagram.length, scheduler.nowNanos(), random);
        return nanos == Link.FULL ? Link.FULL : queued + nanos;
    }

    private void disturbed(Socket from, Endpoint to) {
        Socket receiver = sockets.get(to);
        if (receiver != null) {
            disturbedAtNanos.put(pair(from.machine, receiver.machine), scheduler.nowNanos());
        }
    }

    /** The time since which every datagram between two machines has arrived promptly. */
    public long reliableSinceNanos(int one, int other) {
        return disturbedAtNanos.getOrDefault(pair(one, other), 0L);
    }

    private static int pair(int one, int other) {
        return Math.min(one, other) << Short.SIZE | Math.max(one, other);
    }

    private void arrive(Endpoint from, Endpoint to, byte[] datagram) {
        Socket receiver = sockets.get(to);
        if (receiver != null && receiver.loop.receive(() -> receiver.receive(from, datagram))) {
            carried++;
        }
    }

    private boolean happens(double rate) {
        return rate > 0 && random.nextDouble() < rate;
    }

    private static long hash(byte[] datagram) {
        CRC32C crc = new CRC32C();
        crc.update(datagram, 0, datagram.length);
        return crc.getValue();
    }

    private final class Socket implements Transport {

        private final Endpoint endpoint;
        private final int machine;
        private final SimulatedLoop loop;
        private @Nullable Receiver receiver;
        private long busyUntilNanos;

        private Socket(Endpoint endpoint, int machine, SimulatedLoop loop) {
            this.endpoint = endpoint;
            this.machine = machine;
            this.loop = loop;
        }

        @Override
        public void send(Endpoint to, byte[] datagram) {
            if (!loop.isDead()) {
                loop.chargeDatagram();
                SimulatedNetwork.this.send(this, to, datagram);
            }
        }

        @Override
        public void onReceive(Receiver first) {
            receiver = first;
        }

        private void receive(Endpoint from, byte[] datagram) {
            if (receiver != null) {
                receiver.receive(from, datagram);
            }
        }
    }
}
