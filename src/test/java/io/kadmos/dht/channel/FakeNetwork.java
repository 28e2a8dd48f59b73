package io.kadmos.dht.channel;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.random.RandomGeneratorFactory;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

import io.kadmos.dht.id.Endpoint;
import io.kadmos.dht.runtime.FakeLoop;
import io.kadmos.dht.runtime.Transport;

/** A small event loop and network in virtual time. One random seed determines every fault. */
public final class FakeNetwork extends FakeLoop {

    private static final Instant START = Instant.ofEpochSecond(1_700_000_000);

    private final Map<Endpoint, Wire> wires = new HashMap<>();
    private final List<byte[]> sent = new ArrayList<>();
    private final RandomGenerator random;
    private double lossRate;
    private double duplicationRate;
    private double flipRate;
    private int pathBytes = Integer.MAX_VALUE;
    private Duration latency = Duration.ofMillis(1);
    private Duration jitter = Duration.ZERO;
    private Supplier<Link> links = Link::wide;

    public FakeNetwork(long seed) {
        super(START);
        random = RandomGeneratorFactory.of("L64X128MixRandom").create(seed);
    }

    public RandomGenerator random() {
        return random;
    }

    public FakeNetwork lossRate(double share) {
        lossRate = share;
        return this;
    }

    FakeNetwork duplicationRate(double share) {
        duplicationRate = share;
        return this;
    }

    /** From now on, silently drops larger datagrams. */
    FakeNetwork pathBytes(int bytes) {
        pathBytes = bytes;
        return this;
    }

    FakeNetwork flipRate(double share) {
        flipRate = share;
        return this;
    }

    public FakeNetwork latency(Duration least, Duration spread) {
        latency = least;
        jitter = spread;
        return this;
    }

    /** Gives each endpoint its own inbound link. Applies only to endpoints that are not in use yet. */
    FakeNetwork links(Supplier<Link> each) {
        links = each;
        return this;
    }

    /** All datagrams sent so far. */
    public List<byte[]> sent() {
        return sent;
    }

    /** The endpoints of the first nodes, which need no address proofs from each other. */
    public List<Endpoint> neighbours() {
        return IntStream.rangeClosed(1, 9).mapToObj(i -> Endpoint.of(new byte[]{127, 0, 0, (byte) i}, 7400)).toList();
    }

    public Wire wire(Endpoint at) {
        return wires.computeIfAbsent(at, Wire::new);
    }

    private void carry(Endpoint from, Endpoint to, byte[] datagram) {
        sent.add(datagram.clone());
        if (datagram.length > pathBytes) {
            return;
        }
        int copies = random.nextDouble() < lossRate ? 0 : random.nextDouble() < duplicationRate ? 2 : 1;
        for (int copy = 0; copy < copies; copy++) {
            byte[] arriving = datagram.clone();
            if (random.nextDouble() < flipRate) {
                arriving[random.nextInt(arriving.length)] ^= (byte) (1 << random.nextInt(8));
            }
            Duration delay = jitter.isZero() ? latency : latency.plusNanos(random.nextLong(jitter.toNanos()));
            Wire wire = wire(to);
            long queuedNanos = wire.link.pass(arriving.length, uptime().toNanos());
            if (queuedNanos != Link.FULL) {
                schedule(delay.plusNanos(queuedNanos), () -> wire.arrive(from, arriving));
            }
        }
    }

    /** The transport of one endpoint. */
    public final class Wire implements Transport {

        private final Endpoint here;
        private final Link link = links.get();
        private @Nullable Receiver receiver;
        private boolean cut;
        /** Null unless the endpoint is frozen. */
        private @Nullable List<Runnable> unread;
        private final List<byte[]> batch = new ArrayList<>();
        private Endpoint batchDestination;
        private boolean sendsBatches;
        private double batchLossRate;

        private Wire(Endpoint here) {
            this.here = here;
            this.batchDestination = here;
        }

        /** Starts or stops dropping all datagrams in both directions. */
        public void cut(boolean silent) {
            cut = silent;
        }

        /** Keeps the arriving datagrams for a while, as the socket of a frozen process does. */
        void freeze(Duration duration) {
            List<Runnable> queued = new ArrayList<>();
            unread = queued;
            schedule(duration, () -> {
                unread = null;
                queued.forEach(Runnable::run);
            });
        }

        /** Delivers a datagram to this endpoint. */
        public void arrive(Endpoint from, byte[] datagram) {
            if (unread != null) {
                unread.add(() -> arrive(from, datagram));
            } else if (receiver != null && !cut) {
                receiver.receive(from, datagram);
            }
        }

        /** From now on, sends batches as a real socket does, and silently loses a share of them. */
        void startBatches(double lostShare) {
            sendsBatches = true;
            batchLossRate = lostShare;
        }

        @Override
        public boolean sendsBatches() {
            return sendsBatches;
        }

        @Override
        public void stopBatches(Endpoint peer) {
            sendsBatches = false;
        }

        @Override
        public void sendUnfragmented(Endpoint to, byte[] datagram) {
            if (!sendsBatches) {
                send(to, datagram);
                return;
            }
            if (batch.isEmpty() || batch.getFirst().length != datagram.length || !to.equals(batchDestination)) {
                flushBatch();
                execute(this::flushBatch);
            }
            batchDestination = to;
            batch.add(datagram);
        }

        private void flushBatch() {
            if (!cut && (batch.size() < 2 || random.nextDouble() >= batchLossRate)) {
                batch.forEach(datagram -> carry(here, batchDestination, datagram));
            }
            batch.clear();
        }

        @Override
        public void send(Endpoint to, byte[] datagram) {
            flushBatch();
            if (!cut) {
                carry(here, to, datagram);
            }
        }

        @Override
        public void onReceive(Receiver taker) {
            receiver = taker;
        }
    }
}
