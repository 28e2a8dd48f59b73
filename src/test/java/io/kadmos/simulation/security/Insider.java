package io.kadmos.simulation.security;

import static io.kadmos.dht.channel.Traffic.ORDINARY;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;

import io.kadmos.dht.channel.Channel;
import io.kadmos.dht.channel.ChannelCallbacks;
import io.kadmos.dht.channel.ChannelSettings;
import io.kadmos.dht.channel.Credentials;
import io.kadmos.dht.channel.Keyring;
import io.kadmos.dht.id.Contact;
import io.kadmos.dht.id.Endpoint;
import io.kadmos.dht.id.Id;
import io.kadmos.dht.message.Announcement;
import io.kadmos.dht.message.Decoded;
import io.kadmos.dht.message.Envelope;
import io.kadmos.dht.message.Introduction;
import io.kadmos.dht.message.MessageCodec;
import io.kadmos.dht.message.Request;
import io.kadmos.dht.message.Response;
import io.kadmos.dht.node.Node;
import io.kadmos.dht.record.DiskId;
import io.kadmos.dht.record.NodeProfile;
import io.kadmos.dht.record.NodeState;
import io.kadmos.simulation.cluster.Cluster;
import io.kadmos.simulation.cluster.Machine;
import io.kadmos.simulation.runtime.SimulatedClock;
import io.kadmos.simulation.runtime.SimulatedLoop;
import io.kadmos.simulation.runtime.World;

/** A process that has the cluster secret but is not a node, and sends messages that no node would send. */
public final class Insider {

    private static final Endpoint ADDRESS = Endpoint.of(new byte[]{10, 9, 9, 9}, 4_000);
    private static final int NO_MACHINE = -1;
    private static final int READING_OFFSET = 14;

    private final World world;
    private final Cluster cluster;
    private final Channel channel;
    private final Set<Node> introducedTo = new HashSet<>();
    private long requests;
    private long pong;

    public Insider(World world, Cluster cluster) {
        this.cluster = cluster;
        this.world = world;
        SimulatedLoop loop = new SimulatedLoop(world.scheduler(),
                new SimulatedClock(world.scheduler(), 1, Duration.ZERO), thrown -> world.bug("the insider", thrown));
        channel = new Channel(ChannelSettings.DEFAULT,
                new Credentials(Cluster.NAME, Id.ofNode(Cluster.NAME, "insider"), Keyring.insecure(Cluster.NAME)), loop,
                world.network().open(ADDRESS, NO_MACHINE, loop), world.fork(), ChannelCallbacks.reportingTo(_ -> {}));
        channel.start((_, _, message, _) -> responded(message));
    }

    /** Pings a machine with an arbitrary, possibly invalid HLC timestamp. */
    public void ping(Machine to, long reading) {
        byte[] ping = new MessageCodec().encode(new Envelope(++requests, 1_000, 0, new Request.Ping(0)));
        ByteBuffer.wrap(ping).putLong(READING_OFFSET, reading);
        send(to, ping);
    }

    /** Sends the bytes of a message to a machine, after showing the cluster's ID so that the message counts. */
    public void send(Machine to, byte[] message) {
        Contact contact = new Contact(Cluster.idOf(to.identity()), to.endpoint());
        if (to.isServing() && to.node().filter(introducedTo::add).isPresent()) {
            Introduction own = new Introduction("insider", new DiskId(9, 9), 1, ADDRESS,
                    cluster.bootstrapRecord().clusterId(), NodeState.JOINING, 0, "simulated", 1, false,
                    new Announcement(NodeProfile.DEFAULT));
            channel.send(contact, new MessageCodec().encode(new Envelope(-1, 1_000, 0, new Request.Hello(own))),
                    ORDINARY);
        }
        channel.send(contact, message, ORDINARY);
    }

    /**
     * Whether a machine responds to a ping within a second. It is the second ping, because the handshake that the first
     * one triggers may use up the bytes that an unvalidated address is allowed (protocol.md W15).
     */
    boolean isAnsweredBy(Machine machine) {
        ping(machine, 0);
        world.scheduler().runUntil(world.scheduler().nowNanos() + Duration.ofMillis(50).toNanos());
        ping(machine, 0);
        world.scheduler().runUntil(world.scheduler().nowNanos() + Duration.ofSeconds(1).toNanos());
        return pong == requests;
    }

    private void responded(ByteBuffer message) {
        if (MessageCodec.decode(message.duplicate()) instanceof Decoded.Valid(var envelope)
                && envelope.message() instanceof Response.Pong) {
            pong = envelope.requestId();
        }
    }
}
