package io.kadmos.cli.cluster;

import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import io.kadmos.cli.common.CliAction;
import io.kadmos.cli.common.ClientOptions;
import io.kadmos.cli.common.Failure;
import io.kadmos.cli.common.Terminal;
import io.kadmos.client.internal.ClientFailure;
import io.kadmos.client.internal.Nodes;
import io.kadmos.client.internal.Request;
import io.kadmos.client.internal.Response;
import io.kadmos.dht.text.Counts;
import io.kadmos.format.Json;

/** {@code kadmos drain}. Every request names the node, so that a load balancer cannot make another node drain. */
@Command(description = "Move all data off a running node, so that it can be stopped permanently.", footer = {
        "%nThe URL must lead to that node itself. Interrupting this command does not stop the drain;",
        "restarting the node does.", "%nExample:", "  kadmos drain --url http://host-3:8080"})
public final class DrainCommand implements CliAction {

    @Parameters(arity = "0..1", paramLabel = "NODE",
            description = "The name of the node. Required if there are several URLs.")
    @Nullable String name;

    @Option(names = {"-y", "--yes"}, description = "Do not ask for confirmation.")
    boolean isConfirmed;

    @Mixin
    ClientOptions options = new ClientOptions();

    @Override
    public void run(Terminal terminal) {
        Nodes node = select(options.connect(terminal).each(), terminal);
        ClusterState state = ClusterState.read(node);
        String self = name == null ? state.self() : name;
        long others = state.nodes().stream()
                .filter(each -> each.text("state").equals("active") && !each.text("name").equals(self)).count();
        terminal.report(self + " holds " + state.slotsOf(self) + " of " + state.slots() + " slots. "
                + Counts.of(others, "other node is", "other nodes are") + " active.");
        boolean losesCopies = others < state.replicationFactor();
        if (losesCopies) {
            terminal.report("Warning: " + risk(others, state.replicationFactor()) + " Add a node first.");
        }
        terminal.confirm("Drain " + self + (losesCopies ? " anyway?" : "?"), isConfirmed);
        Json drain = node.send(new Request("POST", "/cluster/drain").parameter("node", self), Response::json);
        while (drain.text("state").equals("draining")) {
            Json slots = drain.object("slots");
            terminal.progress(slots.number("moved") / (double) Math.max(1, slots.number("total")), "moving slots");
            Nodes.pause(ClusterState.POLL_INTERVAL);
            drain = node.send(new Request("GET", "/cluster/drain").parameter("node", self), Response::json);
        }
        if (!drain.text("state").equals("drained")) {
            throw new Failure(drain.text("state").equals("idle")
                    ? self + " has restarted, which cancelled the drain"
                    : "the drain makes no progress, and continues when it can: " + drain.text("detail"));
        }
        terminal.print(options.isJson
                ? drain.put("node", self).toString()
                : self + " is drained. Stop it now, and make sure that nothing restarts it.");
    }

    private static String risk(long copies, long wanted) {
        if (copies == 0) {
            return "no other node can take the data, so the drain cannot finish.";
        }
        return copies == 1
                ? "each key will have a single copy instead of " + wanted + ", so the loss of one disk loses all keys."
                : "each key will have " + Counts.of(copies, "copy", "copies") + " instead of " + wanted + (copies == 2
                        ? ", so all keys are unavailable while either node is down."
                        : ".");
    }

    private Nodes select(List<Nodes> candidates, Terminal terminal) {
        if (name == null && candidates.size() > 1) {
            throw Failure.usage("NODE is required, because there are several URLs");
        }
        for (Nodes candidate : candidates) {
            try {
                if (name == null || name.equals(candidate.get("/cluster").object("self").text("name"))) {
                    return candidate;
                }
            } catch (ClientFailure failure) {
                terminal.report("Warning: " + failure.getMessage());
            }
        }
        throw new Failure(Failure.NOT_FOUND, "no URL leads to " + name + "; --url must be the address of that node");
    }
}
