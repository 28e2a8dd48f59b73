package io.kadmos.http.admin;

import jakarta.servlet.http.HttpServletRequest;
import java.util.Optional;
import org.springframework.http.HttpStatus;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.ResponseStatus;
import org.springframework.web.bind.annotation.RestController;

import io.kadmos.dht.id.Id;
import io.kadmos.dht.id.Key;
import io.kadmos.dht.status.ReplicationStatus;
import io.kadmos.format.KeyNames;
import io.kadmos.http.common.Parameter;
import io.kadmos.http.common.Query;
import io.kadmos.problem.Problem;
import io.kadmos.problem.Problem.Kind;
import io.kadmos.service.ClusterService;
import io.kadmos.service.StopCheck;
import io.kadmos.service.limits.Admission;
import io.kadmos.service.limits.GatewaySettings;

/** {@code /cluster}: the cluster as this node knows it, the stop check, and the drain of this node. */
@RestController
final class ClusterController {

    private final ClusterService cluster;
    private final Admission admission;
    private final KeyNames keys;

    ClusterController(ClusterService cluster, Admission admission, GatewaySettings settings) {
        this.cluster = cluster;
        this.admission = admission;
        this.keys = new KeyNames(settings.maxKeyBytes());
    }

    @GetMapping("/cluster")
    ClusterView cluster() {
        return ClusterView.of(cluster.recentStatus());
    }

    @GetMapping("/cluster/nodes")
    NodesView nodes() {
        return NodesView.of(cluster.recentStatus());
    }

    @GetMapping("/cluster/routing-table")
    RoutingTableView routingTable(HttpServletRequest request) {
        Optional<Id> other = Query.of(request).id(Parameter.NODE);
        return RoutingTableView.of(other.map(cluster::routingTable).orElseGet(cluster::routingTable));
    }

    @GetMapping("/cluster/placement")
    PlacementView placement(HttpServletRequest request) {
        Key key = Query.of(request).once(Parameter.KEY).map(keys::of)
                .orElseThrow(() -> new Problem(Kind.BAD_REQUEST, "the query parameter \"key\" is required"));
        admission.enter();
        try {
            return PlacementView.of(key, cluster.placement(key));
        } finally {
            admission.leave();
        }
    }

    @GetMapping("/cluster/stop-check")
    StopCheck stopCheck(HttpServletRequest request) {
        String name = Query.of(request).once(Parameter.NODE)
                .orElseGet(() -> cluster.recentStatus().self().name());
        admission.enter();
        try {
            return cluster.checkStop(name, _ -> false);
        } finally {
            admission.leave();
        }
    }

    @GetMapping("/cluster/replication")
    ReplicationStatus replication(HttpServletRequest request) {
        return cluster.checkReplication(Query.of(request).id(Parameter.ID).orElse(null));
    }

    @GetMapping("/cluster/drain")
    DrainView drainStatus(HttpServletRequest request) {
        requireAddressed(request);
        return DrainView.of(cluster.drainStatus());
    }

    @PostMapping("/cluster/drain")
    @ResponseStatus(HttpStatus.ACCEPTED)
    DrainView drain(HttpServletRequest request) {
        requireAddressed(request);
        return DrainView.of(cluster.drain());
    }

    /** Behind a load balancer, a request may reach another node than the one that the operator means. */
    private void requireAddressed(HttpServletRequest request) {
        Query.of(request).once(Parameter.NODE).ifPresent(name -> {
            String self = cluster.status().self().name();
            if (!name.equals(self)) {
                throw new Problem(Kind.BAD_REQUEST, "this request reached " + self + "; it must be sent directly to"
                        + " the node that \"node\" names");
            }
        });
    }
}
