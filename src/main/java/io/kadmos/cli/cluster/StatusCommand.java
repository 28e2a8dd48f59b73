package io.kadmos.cli.cluster;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

import io.kadmos.cli.common.Action;
import io.kadmos.cli.common.ClientOptions;
import io.kadmos.cli.common.Failure;
import io.kadmos.cli.common.Terminal;
import io.kadmos.client.internal.Nodes;
import io.kadmos.client.internal.Request;
import io.kadmos.client.internal.Response;
import io.kadmos.format.Json;

/** {@code kadmos status}. */
@Command(description = "Show the nodes, their zones, their disk space and the health of the cluster.", footer = {
        "%nThe exit code is 1 if there is a problem, and each problem comes with what to do about it.",
        "Warnings do not change the exit code. With KADMOS_ALLOW_FULL_DISKS=true, a full disk is only a warning.",
        "%nExample:", "  kadmos status --url http://host-0:8080"})
public final class StatusCommand implements Action {

    @Mixin
    ClientOptions options = new ClientOptions();

    @Override
    public void run(Terminal terminal) {
        Nodes nodes = options.connect(terminal);
        ClusterState state = ClusterState.read(nodes);
        Diagnosis diagnosis = new Diagnosis(state);
        List<String> problems = new ArrayList<>(diagnosis.problems());
        List<String> warnings = new ArrayList<>(diagnosis.warnings());
        warnings.addAll(nodes.send(new Request("GET", "/cluster/usage"), StatusCommand::policyWarnings));
        FileProblems files = FileProblems.of(nodes, state);
        problems.addAll(files.problems());
        warnings.addAll(files.warnings());
        boolean allowsFullDisks = terminal.variable("KADMOS_ALLOW_FULL_DISKS").filter("true"::equals).isPresent();
        state.nodes().stream().flatMap(node -> new NodeSpace(node).problem().stream())
                .forEach((allowsFullDisks ? warnings : problems)::add);
        if (options.isJson) {
            terminal.print(new Json().put("healthy", problems.isEmpty()).put("problems", problems)
                    .put("warnings", warnings).put("keyringHashes", files.keyringHashes())
                    .put("uncheckedNodes", files.uncheckedNodes())
                    .putAll(state.cluster()).put("nodes", state.nodes()).toString());
        } else {
            terminal.print("Cluster " + state.cluster().object("cluster").text("name") + " is "
                    + (problems.isEmpty() ? "healthy" : "unhealthy") + ", as seen by " + state.self()
                    + diagnosis.outage().map(outage -> ": " + outage).orElse("") + ". Replication factor: "
                    + state.replicationFactor() + ".");
            terminal.print("");
            printTable(state, terminal);
            warnings.removeAll(files.unasked());
            if (!problems.isEmpty() || !warnings.isEmpty()) {
                terminal.print("");
            }
            problems.forEach(problem -> terminal.print("Problem: " + problem));
            warnings.forEach(warning -> terminal.print("Warning: " + warning));
        }
        if (!problems.isEmpty()) {
            throw new Failure("the cluster is unhealthy");
        }
    }

    /** Versions before 0.4.0 respond with 404, and a proxy may allow only the routes that they have. */
    private static List<String> policyWarnings(Response response) throws IOException {
        return switch (response.status()) {
            case 200 -> UsageCommand.problems(response.json());
            case 404 -> List.of();
            default -> List.of("cannot check the policies: /cluster/usage returned " + response.status());
        };
    }

    private static void printTable(ClusterState state, Terminal terminal) {
        List<List<String>> rows = new ArrayList<>();
        rows.add(Stream.concat(Stream.of("NODE", "STATE", "ZONE", "SLOTS", "FAIR SHARE", "VERSION", "ADDRESS"),
                NodeSpace.COLUMNS.stream()).toList());
        state.nodes().stream().sorted(Comparator.comparing(node -> node.text("name")))
                .forEach(node -> rows.add(Stream.concat(row(node, state).stream(), new NodeSpace(node).cells())
                        .map(Terminal::escape).toList()));
        terminal.printTable(rows);
    }

    private static List<String> row(Json node, ClusterState state) {
        Json share = state.cluster().object("placement").list("nodes", Json.class).stream()
                .filter(each -> each.text("id").equals(node.text("id"))).findFirst().orElseGet(Json::new);
        return List.of(node.text("name"), node.text("state"), share.has("zone") ? share.text("zone") : "-",
                Long.toString(node.number("slots")),
                share.has("fairSlots") ? Long.toString(share.number("fairSlots")) : "-", node.text("version"),
                node.text("address"));
    }
}
