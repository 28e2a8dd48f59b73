package io.kadmos.benchmark;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.DatagramChannel;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/** Impairs the loopback traffic between nodes until it is closed. Needs {@code ip}, {@code tc} and {@code nft}. */
final class Network implements AutoCloseable {

    private static final int MTU = 1_500;
    private static final double LINK_BYTES_PER_NANO = 0.0125;
    private static final int PERCENT = 100;
    private static final Pattern SENT = Pattern.compile("Sent (\\d+) bytes");

    private final List<Integer> ports;
    private final Deque<String> undo = new ArrayDeque<>();
    private final List<DatagramChannel> relays = new ArrayList<>();
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private long limitedNanos;

    /** The network between some peer ports. Refuses to change the network of a whole machine. */
    Network(List<Integer> ports) throws IOException {
        if (NetworkInterface.networkInterfaces().count() > 1 || NetworkInterface.getByName("lo").getMTU() != MTU) {
            throw new IOException("run this benchmark through src/benchmark/ordinary-network");
        }
        this.ports = ports;
        change("nft add table ip benchmark", "nft delete table ip benchmark");
        run("nft add chain ip benchmark in { type filter hook input priority 0 ; }");
    }

    /** Makes the kernel split every batch and deliver its datagrams one by one, like a device without offloads. */
    void splitBatches() throws IOException {
        change("ip link set lo gso_max_segs 1", "ip link set lo gso_max_segs 65535");
    }

    /** Drops one datagram in a hundred, in both directions. */
    void lose() throws IOException {
        run("nft add rule ip benchmark in ip protocol udp numgen random mod 100 0 drop");
    }

    /** Gives each other node a link of 100 Mbit/s with a queue of 100 datagrams. */
    void limit() throws IOException {
        change("tc qdisc add dev lo root handle 1: htb", "tc qdisc del dev lo root");
        run("nft add chain ip benchmark out { type filter hook output priority 0 ; }");
        for (int i = 1; i < ports.size(); i++) {
            run("tc class add dev lo parent 1: classid 1:" + i + " htb rate 100mbit burst 32k cburst 32k quantum 1514");
            run("tc qdisc add dev lo parent 1:" + i + " bfifo limit 150000");
            run("nft add rule ip benchmark out udp dport " + ports.get(i) + " meta priority set 1:" + i);
        }
        limitedNanos = System.nanoTime();
    }

    /** The share of their capacity that the links have carried on average since {@link #limit}. */
    double utilizationPercent() throws IOException {
        Process tc = new ProcessBuilder("tc", "-s", "class", "show", "dev", "lo").start();
        double bytes = SENT.matcher(tc.inputReader().readAllAsString()).results()
                .mapToLong(sent -> Long.parseLong(sent.group(1))).average().orElseThrow();
        return PERCENT * bytes / (LINK_BYTES_PER_NANO * (System.nanoTime() - limitedNanos));
    }

    /**
     * Lengthens the round trips of the first node. The whole delay is on the way to that node, where an upload has few
     * datagrams, so that the relay takes little CPU time from the nodes.
     */
    void delay(Duration roundTrip) throws IOException {
        for (int peer : ports.subList(1, ports.size())) {
            delay(peer, ports.getFirst(), roundTrip);
        }
    }

    /** Lengthens the round trips between all nodes, by half of the time in each direction. */
    void delayAll(Duration roundTrip) throws IOException {
        for (int i = 0; i < ports.size(); i++) {
            for (int earlier : ports.subList(0, i)) {
                delayBetween(earlier, ports.get(i), roundTrip);
            }
        }
    }

    /** Lengthens the round trip between two peer ports, by half of the time in each direction. */
    void delayBetween(int one, int other, Duration roundTrip) throws IOException {
        delay(one, other, roundTrip.dividedBy(2));
        delay(other, one, roundTrip.dividedBy(2));
    }

    private void delay(int from, int to, Duration delay) throws IOException {
        InetAddress host = InetAddress.getLoopbackAddress();
        DatagramChannel relay = DatagramChannel.open().bind(new InetSocketAddress(host, 0));
        relays.add(relay);
        Thread.ofPlatform().start(() -> forward(relay, new InetSocketAddress(host, to), delay));
        int port = relay.socket().getLocalPort();
        run("nft add rule ip benchmark in udp sport %d udp sport set %d accept".formatted(port, from));
        run("nft add rule ip benchmark in udp sport %d udp dport %d udp dport set %d".formatted(from, to, port));
    }

    private void forward(DatagramChannel relay, InetSocketAddress to, Duration delay) {
        try {
            while (true) {
                ByteBuffer datagram = ByteBuffer.allocate(MTU);
                relay.receive(datagram);
                var _ = timer.schedule(() -> relay.send(datagram.flip(), to), delay.toNanos(), TimeUnit.NANOSECONDS);
            }
        } catch (ClosedChannelException | RejectedExecutionException _) {
            // The measurement has ended.
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void change(String command, String reverse) throws IOException {
        run(command);
        undo.push(reverse);
    }

    private static void run(String command) throws IOException {
        if (new ProcessBuilder(command.split(" ")).inheritIO().start().onExit().join().exitValue() != 0) {
            throw new IOException("failed: " + command);
        }
    }

    @Override
    public void close() throws IOException {
        while (!undo.isEmpty()) {
            run(undo.pop());
        }
        timer.close();
        for (DatagramChannel relay : relays) {
            relay.close();
        }
    }
}
