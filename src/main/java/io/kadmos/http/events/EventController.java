package io.kadmos.http.events;

import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.context.event.EventListener;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;
import tools.jackson.databind.json.JsonMapper;

import io.kadmos.access.ClientNetwork;
import io.kadmos.dht.node.NodeStatus;
import io.kadmos.http.access.TokenAuthorization;
import io.kadmos.http.admin.ClusterView;
import io.kadmos.http.admin.NodesView;
import io.kadmos.http.connection.EventStreamWriter;
import io.kadmos.problem.Problem;
import io.kadmos.problem.Problem.Kind;
import io.kadmos.service.ClusterService;

/**
 * {@code GET /cluster/events}: streams this node's infrequent events until the subscriber disconnects or the node shuts
 * down. Returns 503 beyond {@link EventFeed#MAX_SUBSCRIBERS} subscribers.
 */
@RestController
final class EventController {

    private static final Logger LOG = LoggerFactory.getLogger(EventController.class);

    private final EventFeed feed;
    private final ClusterService cluster;
    private final JsonMapper json;
    private final TokenAuthorization authorization;

    EventController(EventFeed feed, ClusterService cluster, JsonMapper json, TokenAuthorization authorization) {
        this.authorization = authorization;
        this.feed = feed;
        this.cluster = cluster;
        this.json = json;
    }

    @GetMapping("/cluster/events")
    void events(HttpServletRequest request, HttpServletResponse response) throws IOException {
        if (request.getMethod().equals("HEAD")) {
            throw new Problem(Kind.METHOD_NOT_ALLOWED, "an event stream must be requested with GET")
                    .withHeader("Allow", "GET");
        }
        EventBuffer buffer = feed.follow(ClientNetwork.of(request.getRemoteAddr()))
                .orElseThrow(() -> new Problem(Kind.NOT_APPLIED,
                        "this node already serves " + EventFeed.MAX_SUBSCRIBERS + " event streams")
                        .withHeader("Retry-After", "10"));
        boolean isStarted = false;
        try {
            NodeStatus status = cluster.status();
            EventMessage snapshot = EventMessage.snapshot(ClusterView.of(status), NodesView.of(status));
            EventStreamWriter.start(request, response,
                    new EventStream(json, feed, buffer, snapshot, authorization.principal(request)));
            isStarted = true;
        } catch (IOException e) {
            LOG.debug("subscriber disconnected", e);
        } finally {
            if (!isStarted) {
                feed.leave(buffer);
            }
        }
    }

    /** Ends the streams before the web server waits for its last requests, which would otherwise wait for them. */
    @EventListener
    void closing(ContextClosedEvent event) {
        feed.close();
    }
}
