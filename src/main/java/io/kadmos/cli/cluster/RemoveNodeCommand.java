package io.kadmos.cli.cluster;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import io.kadmos.cli.common.CliAction;
import io.kadmos.cli.common.ClientOptions;
import io.kadmos.cli.common.Failure;
import io.kadmos.cli.common.Terminal;
import io.kadmos.client.internal.Nodes;
import io.kadmos.client.internal.Request;
import io.kadmos.client.internal.Response;
import io.kadmos.dht.text.Counts;
import io.kadmos.format.Json;

/** {@code kadmos remove-node}. */
@Command(description = "Force-remove a dead node, so that other nodes take over its slots now.", footer = {
        "%nThis cannot be undone: the cluster rejects the node's data directory from then on.",
        "To remove a running node, use drain.", "%nExample:", "  kadmos remove-node node-2"})
public final class RemoveNodeCommand implements CliAction {

    @Parameters(paramLabel = "NODE", description = "The name or ID of the dead node.")
    String node = "";

    @Option(names = {"-y", "--yes"}, description = "Do not ask for confirmation.")
    boolean isConfirmed;

    @Mixin
    ClientOptions options = new ClientOptions();

    @Override
    public void run(Terminal terminal) {
        Nodes nodes = options.connect(terminal);
        ClusterState state = ClusterState.read(nodes);
        Json dead = state.nodes().stream()
                .filter(each -> each.text("name").equals(node) || each.text("id").equals(node)).findFirst()
                .orElseThrow(() -> new Failure(Failure.NOT_FOUND, "the cluster has no node " + node));
        String name = dead.text("name");
        String path = "/cluster/nodes/" + dead.text("id") + "/give-up";
        Json preview = nodes.send(new Request("POST", path).slow(), RecoverCommand::preview);
        if (preview.list("missing", Json.class).isEmpty()) {
            throw new Failure(name + " still responds, or has already left; to remove a running node, use drain");
        }
        int lost = preview.list("slots", Json.class).size();
        if (lost > 0) {
            throw new Failure(Counts.of(lost, "slot has", "slots have") + " no quorum without " + name
                    + "; start another node that is down, or use recover");
        }
        terminal.report(name + " does not respond, and holds " + dead.number("slots") + " of " + state.slots()
                + " slots. Every slot keeps its quorum without it.");
        terminal.confirm("Remove " + name + " and reject its data directory permanently?", isConfirmed);
        Json result = nodes.send(new Request("POST", path).parameter("confirm", preview.text("clusterId")).slow(),
                Response::json);
        ClusterState end = ClusterState.await(nodes, now -> now.isSettled() && (now.slotsOf(name) == 0
                || now.activeNodes() < now.replicationFactor()),
                now -> 1 - now.slotsOf(name) / (double) Math.max(1, dead.number("slots")), terminal);
        terminal.print(options.isJson
                ? result.put("slotsLeft", end.slotsOf(name)).toString()
                : name + " is removed. " + (end.slotsOf(name) == 0
                        ? "Other nodes hold its slots."
                        : Counts.of(end.slotsOf(name), "slot lacks", "slots lack") + " a copy until you add a node."));
    }
}
