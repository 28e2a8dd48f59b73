package io.kadmos.cli;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

import io.kadmos.service.value.Json;

/** {@code kadmos status}. */
@Command(description = "Show the nodes, their zones, their disk space and the health of the cluster.", footer = {
        "%nThe exit code is 1 if there is a problem, and each problem comes with what to do about it.",
        "Warnings do not change the exit code. With KADMOS_ALLOW_FULL_DISKS=true, a full disk is only a warning.",
        "%nExample:", "  kadmos status --url http://host-0:8080"})
final class StatusCommand implements Action {

    @Mixin
    ClientOptions options = new ClientOptions();

    @Override
    public void run(Terminal terminal) {
        Nodes nodes = options.connect(terminal);
        ClusterState state = ClusterState.read(nodes);
        List<String> problems = problems(state);
        List<String> warnings = warnings(state);
        warnings.addAll(nodes.send(new Request("GET", "/cluster/usage"), StatusCommand::policyWarnings));
        boolean allowsFullDisks = terminal.variable("KADMOS_ALLOW_FULL_DISKS").filter("true"::equals).isPresent();
        state.nodes().stream().flatMap(node -> new NodeSpace(node).problem().stream())
                .forEach((allowsFullDisks ? warnings : problems)::add);
        if (options.isJson) {
            terminal.print(new Json().put("healthy", problems.isEmpty()).put("problems", problems)
                    .put("warnings", warnings).putAll(state.cluster()).put("nodes", state.nodes()).toString());
        } else {
            terminal.print("Cluster " + state.cluster().object("cluster").text("name") + " is "
                    + (problems.isEmpty() ? "healthy" : "unhealthy") + ", as seen by " + state.self()
                    + ". Replication factor: " + state.replicationFactor() + ".");
            terminal.print("");
            printTable(state, terminal);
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

    static List<String> problems(ClusterState state) {
        List<String> problems = new ArrayList<>();
        for (Json node : state.nodes()) {
            String name = node.text("name");
            if (node.text("state").equals("suspect") && node.number("slots") > 0) {
                problems.add(name + " does not respond. Start it, with an empty data directory if its data is lost."
                        + " To remove it permanently instead, run: kadmos remove-node " + name);
            } else if (node.text("state").equals("joining")) {
                problems.add(name + " serves no slot. If it has not just started, read the reason at"
                        + " /actuator/health/readiness on its management port.");
            }
        }
        long underReplicated = state.cluster().object("slots").number("underReplicated");
        if (underReplicated > 0 && !isSmallButComplete(state)) {
            String advice = state.areAllRunning()
                    ? "All nodes are running, so wait until the copies are rebuilt."
                    : "Start the nodes that are down, or add a node.";
            problems.add(underReplicated + " of " + state.slots() + " slots have too few copies. " + advice
                    + " A key stays available while most of its copies are. Only if keys return 503 and their disks"
                    + " are lost permanently, run: kadmos recover");
        }
        for (List<?> link : state.cluster().list("brokenLinks", List.class)) {
            problems.add(link.getFirst() + " and " + link.getLast() + " cannot reach each other. Allow UDP between"
                    + " their peer ports in both directions.");
        }
        return problems;
    }

    /** Whether copies are missing only because the cluster has fewer nodes than its replication factor. */
    private static boolean isSmallButComplete(ClusterState state) {
        return state.activeNodes() < state.replicationFactor() && state.nodes().stream()
                .allMatch(node -> node.text("state").equals("active") || node.number("slots") == 0);
    }

    private static List<String> warnings(ClusterState state) {
        List<String> warnings = new ArrayList<>();
        if (isSmallButComplete(state)) {
            warnings.add("each key has " + state.activeNodes() + " of " + state.replicationFactor() + " copies. Add"
                    + " nodes so that the cluster survives the loss of one.");
        }
        Json placement = state.cluster().object("placement");
        if (placement.has("warning")) {
            warnings.add(placement.text("warning"));
        }
        if (!state.isSettled()) {
            warnings.add("data is moving. Wait until this warning is gone before you remove a node or a disk.");
        }
        return warnings;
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
