package io.kadmos.dht.rpc;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

import io.kadmos.dht.call.Call;
import io.kadmos.dht.channel.Channel;
import io.kadmos.dht.channel.ChannelCallbacks;
import io.kadmos.dht.channel.ChannelSettings;
import io.kadmos.dht.channel.Credentials;
import io.kadmos.dht.channel.FakeNetwork;
import io.kadmos.dht.channel.Keyring;
import io.kadmos.dht.event.NodeEvent;
import io.kadmos.dht.id.Contact;
import io.kadmos.dht.id.Endpoint;
import io.kadmos.dht.id.Id;
import io.kadmos.dht.message.Request;
import io.kadmos.dht.record.HybridClock;

/** A node that consists of a channel, an RPC client and an RPC server, on a fake network. */
final class Asker {

    static final String CLUSTER = "test";
    static final Keyring KEYRING = Keyring.insecure(CLUSTER);

    private final List<NodeEvent> events = new ArrayList<>();
    private final AdmittedPeers peers = new AdmittedPeers();
    private final HybridClock clock;
    private final Contact contact;
    private final Channel channel;
    private final Rpc rpc;

    Asker(FakeNetwork stage, int number) {
        this(stage, number, ChannelSettings.DEFAULT);
    }

    Asker(FakeNetwork stage, int number, ChannelSettings settings) {
        contact = new Contact(Id.ofNode(CLUSTER, "node-" + number),
                Endpoint.of(new byte[]{127, 0, 0, (byte) number}, 7400));
        clock = new HybridClock(number);
        channel = new Channel(settings, new Credentials(CLUSTER, contact.id(), KEYRING), stage,
                stage.wire(contact.endpoint()), stage.random(), ChannelCallbacks.reportingTo(events::add));
        rpc = new Rpc(channel, stage, stage.random(), clock, events::add, () -> peers);
        stage.neighbours().forEach(channel::prove);
        rpc.start();
    }

    Contact contact() {
        return contact;
    }

    AdmittedPeers peers() {
        return peers;
    }

    HybridClock clock() {
        return clock;
    }

    Channel channel() {
        return channel;
    }

    Rpc rpc() {
        return rpc;
    }

    List<NodeEvent> events() {
        return events;
    }

    /** The events of one type. */
    <T extends NodeEvent> List<T> events(Class<T> type) {
        return events.stream().filter(type::isInstance).map(type::cast).toList();
    }

    /** Sends a request, and returns a list to which the result is added when the call completes. */
    List<CallResult> ask(Asker whom, Request request, Duration timeout) {
        return ask(whom.contact(), request, timeout);
    }

    List<CallResult> ask(Contact whom, Request request, Duration timeout) {
        List<CallResult> results = new ArrayList<>();
        rpc.call(whom, request, Call.within(timeout), results::add);
        return results;
    }
}
