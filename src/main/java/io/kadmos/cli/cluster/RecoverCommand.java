package io.kadmos.cli.cluster;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

import io.kadmos.cli.common.CliAction;
import io.kadmos.cli.common.ClientOptions;
import io.kadmos.cli.common.Terminal;
import io.kadmos.client.internal.ClientFailure;
import io.kadmos.client.internal.Nodes;
import io.kadmos.client.internal.Request;
import io.kadmos.client.internal.Response;
import io.kadmos.dht.text.Counts;
import io.kadmos.format.Json;

/** {@code kadmos recover}. It confirms exactly the disks that its preview has shown. */
@Command(description = "Restart the slots that have permanently lost a majority of their disks.", footer = {
        "%nThis can lose acknowledged writes, and cannot be undone. First start every node that still",
        "has its data.", "%nExample:", "  kadmos recover"})
public final class RecoverCommand implements CliAction {

    @Option(names = {"-y", "--yes"}, description = "Do not ask for confirmation.")
    boolean isConfirmed;

    @Mixin
    ClientOptions options = new ClientOptions();

    @Override
    public void run(Terminal terminal) {
        Nodes nodes = options.connect(terminal);
        Json preview = nodes.send(new Request("POST", "/cluster/recover").slow(), RecoverCommand::preview);
        List<Json> slots = preview.list("slots", Json.class);
        if (slots.isEmpty()) {
            terminal.print(options.isJson ? preview.toString() : "Every slot has a quorum; nothing to recover.");
            return;
        }
        List<Json> missing = preview.list("missing", Json.class);
        terminal.report("Lost nodes: "
                + missing.stream().map(each -> each.text(each.has("name") ? "name" : "node")).toList());
        terminal.report(Counts.of(slots.size(), "slot has", "slots have") + " no quorum and may lose recent writes. "
                + slots.stream().filter(slot -> slot.text("mayBeLost").equals("everything")).count()
                + " of them have no surviving copy and lose all their keys.");
        terminal.confirm("Recover these slots and reject the lost disks permanently?", isConfirmed);
        Json lost = new Json().put("lost", missing.stream()
                .map(each -> new Json().put("node", each.text("node")).put("disk", each.text("disk"))).toList());
        Request recovery = new Request("POST", "/cluster/recover").parameter("confirm", preview.text("clusterId"))
                .slow().header("Content-Type", "application/json")
                .body(Request.Body.of(lost.toString().getBytes(StandardCharsets.UTF_8)));
        Json result = nodes.send(recovery, Response::json);
        ClusterState.await(nodes, ClusterState::isSettled, ClusterState::activeShare, terminal);
        if (result.has("access")) {
            if (!result.object("access").isTrue("repaired")) { // their slots were still moving
                result.put("access", nodes.send(recovery, RecoverCommand::preview).object("access"));
            }
            report(result.object("access"), terminal);
        }
        terminal.print(options.isJson
                ? result.toString()
                : "Recovered " + Counts.of(result.number("recovered"), "slot")
                        + ". Add nodes to restore the replication factor,"
                        + " and restore missing keys from a backup with --keep-existing.");
    }

    private static void report(Json access, Terminal terminal) {
        terminal.report(access.has("lastChange")
                ? "The stored tokens and policies were last changed at " + access.text("lastChange")
                        + ". Repeat any later change, above all a revocation."
                : "The cluster stores no tokens, revocations or policies. If it did, repeat those changes.");
        if (!access.isTrue("repaired")) {
            terminal.warn("some copies of the tokens and policies are not repaired yet, so a node that returns now may"
                    + " use older ones; the nodes repair them in the background");
        }
    }

    /** A preview is refused for about ten seconds after a node has died, so that refusal is retried. */
    static Json preview(Response response) throws IOException {
        try {
            return response.jsonWith("clusterId");
        } catch (ClientFailure refusal) {
            if (response.status() == 409) {
                throw new Response.Unavailable(refusal.getMessage(), true);
            }
            throw refusal;
        }
    }
}
