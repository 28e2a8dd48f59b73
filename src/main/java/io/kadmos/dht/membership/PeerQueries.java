package io.kadmos.dht.membership;

import java.util.List;
import java.util.function.Consumer;

import io.kadmos.dht.id.Contact;
import io.kadmos.dht.kademlia.RoutingTable;
import io.kadmos.dht.membership.clock.ClusterTime;
import io.kadmos.dht.message.Request;
import io.kadmos.dht.message.Response;
import io.kadmos.dht.rpc.HandlerRegistry;

/** Responds to pings, lookups and path probes, each of which also shows that its sender is alive. */
record PeerQueries(ClusterTime time, RoutingTable table, Consumer<Contact> heard) {

    void registerHandlers(HandlerRegistry server) {
        server.on(Request.Ping.class, this::reply);
        server.on(Request.FindNode.class, this::reply);
        server.on(Request.ProbePath.class, this::reply);
    }

    private void reply(Request.Ping ping, Contact caller, Consumer<Response> reply) {
        heard.accept(caller);
        reply.accept(time.pong());
    }

    private void reply(Request.FindNode request, Contact caller, Consumer<Response> reply) {
        heard.accept(caller);
        List<Contact> closest = table.closest(request.target(), Response.MAX_CONTACTS + 1).stream()
                .filter(contact -> !contact.id().equals(caller.id())).limit(Response.MAX_CONTACTS).toList();
        reply.accept(new Response.Nodes(closest));
    }

    private void reply(Request.ProbePath probe, Contact caller, Consumer<Response> reply) {
        heard.accept(caller);
        reply.accept(new Response.PathProbed(probe.paddingBytes()));
    }
}
