package io.kadmos.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import io.kadmos.testing.FreePorts;
import io.kadmos.testing.JavaCommand;
import io.kadmos.testing.ManualShell;
import io.kadmos.testing.ManualStep;
import io.kadmos.testing.ProcessNode;

/**
 * Follows the tutorial with real bash and curl, including the commands that start and kill nodes, and runs the other
 * pages' examples against the tutorial's cluster. Only the ports and the path of the jar are replaced.
 */
@Tag("long")
final class ManualIT {

    /** A documented port, such as 8081, or {@code 808$i} in a loop over the nodes. */
    private static final Pattern PORT = Pattern.compile("\\b(808|908|740)(\\d\\b|\\$i)");
    private static final int NODES = 3;

    /** For the first three digits of a documented port, the free port of each node. */
    private final Map<String, List<Integer>> ports = Map.of("808", draw(), "908", draw(), "740", draw());

    @Test
    void commandsProduceTheOutputThatThePagesShow(@TempDir Path directory) throws IOException {
        List<ManualStep> tutorial = ManualStep.of("docs/getting-started.md");
        List<ManualStep> api = ManualStep.of("docs/api.md");
        assertThat(tutorial).hasSizeGreaterThan(10);
        assertThat(api).hasSizeGreaterThan(25);
        Files.createDirectory(directory.resolve("target"));

        try (ManualShell shell = new ManualShell(directory, this::relocate)) {
            shell.send(prelude(directory));
            shell.run(tutorial.subList(0, tutorial.size() - 1));
            shell.run(api);
            shell.run(ManualStep.in(section("docs/reference/http.md", "Listing the newest keys first")));
            shell.run(ManualStep.of("docs/reference/coordination.md"));
            List<ManualStep> client = ManualStep.of("docs/cli.md");
            shell.run(client.subList(1, client.size())); // the prelude defines the function of the first step
            shell.run(ManualStep.of("docs/reference/backup.md"));
            shell.run(List.of(tutorial.getLast())); // stops the cluster
        }
    }

    private static String section(String page, String heading) throws IOException {
        return Files.readString(Path.of(page)).split("# " + heading + "\n", 2)[1].split("\n##", 2)[0];
    }

    /** Moves the default ports, keeps the nodes on loopback, and makes them start quickly and tolerate slowness. */
    private String prelude(Path directory) {
        String java = JavaCommand.forNode().with("-Djava.io.tmpdir=" + directory).quoted();
        String arrays = ports.entrySet().stream()
                .map(entry -> "ports" + entry.getKey() + "=(" + words(entry.getValue()) + ")\n")
                .collect(Collectors.joining());
        String functions = "java() { exec %s \"$@\"; }; kadmos() { %s \"$@\"; }; ".formatted(java,
                JavaCommand.kadmos().quoted());
        return arrays + functions + relocate("""
                export SERVER_PORT=8080 MANAGEMENT_SERVER_PORT=9080 KADMOS_PEER_PORT=7400
                export SERVER_ADDRESS=127.0.0.1 MANAGEMENT_SERVER_ADDRESS=127.0.0.1 KADMOS_PEER_BINDHOST=127.0.0.1
                export KADMOS_NODE_STOPDELAY=0s KADMOS_HTTP_REQUESTDEADLINE=30s KADMOS_URL=http://127.0.0.1:8080
                export -f java kadmos
                """);
    }

    private String relocate(String commands) {
        return PORT.matcher(commands).replaceAll(port -> Matcher.quoteReplacement(freePort(port)))
                .replace("target/kadmos-*.jar", words(List.of(ProcessNode.jar())));
    }

    private String freePort(MatchResult port) {
        return port.group(2).equals("$i")
                ? "${ports" + port.group(1) + "[i]}"
                : ports.getOrDefault(port.group(1), List.of()).get(Integer.parseInt(port.group(2))).toString();
    }

    private static String words(List<?> values) {
        return values.stream().map(value -> "'" + value.toString().replace("'", "'\\''") + "'")
                .collect(Collectors.joining(" "));
    }

    private static List<Integer> draw() {
        return Stream.generate(FreePorts::draw).limit(NODES).toList();
    }
}
