package io.kadmos.http.cluster;

import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.springframework.stereotype.Component;

import io.kadmos.dht.id.Id;
import io.kadmos.dht.node.NodeStatus.Peer;
import io.kadmos.http.Operations;
import io.kadmos.http.problem.Problem;
import io.kadmos.http.problem.Problem.Kind;

/**
 * Runs a {@link StopCheck}. Failure detection needs several seconds to notice a dead node, so a node counts as
 * available only if it responds to a request during the check. Thread-safe; blocks.
 */
@Component
public final class StopChecks {

    private final Operations operations;

    StopChecks(Operations operations) {
        this.operations = operations;
    }

    /**
     * Checks whether a node can stop now.
     *
     * @param isLeaving whether the node with a given name is about to stop, although it still responds
     * @throws Problem if the name is unknown, or if this node does not respond
     */
    public StopCheck check(String name, Predicate<String> isLeaving) {
        Set<Id> responding = operations.responding(operations.status().nodes().stream()
                .filter(node -> node.state().serves()).map(Peer::id).toList());
        List<Peer> nodes = operations.status().nodes();
        Peer target = nodes.stream().filter(node -> node.name().equals(name)).findFirst()
                .orElseThrow(() -> new Problem(Kind.NODE_NOT_FOUND,
                        "\"node\" must be the name of a node in /cluster/nodes"));
        return StopCheck.of(target, nodes, operations.configurations(),
                node -> responding.contains(node.id()) && !isLeaving.test(node.name()));
    }
}
