package io.kadmos.contract;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

import io.kadmos.http.RunningGateway;

/**
 * Programs, dashboards and deployments rely on every name in {@code public-names.txt}. Removing or renaming one fails
 * this test, and no switch takes a name off the list. See "Add a public name" in developing.md.
 */
final class PublicContractIT {

    private static final Path LIST = Path.of("src", "test", "resources", "public-names.txt");

    @Test
    void keepsEveryPublicName() throws Exception {
        SortedSet<String> found = new TreeSet<>();
        found.addAll(CodeNames.collect());
        found.addAll(ChartNames.collect(Path.of("charts", "kadmos")));
        try (RunningGateway gateway = RunningGateway.start()) {
            found.addAll(ServedNames.collect(gateway.port("local.server.port"), gateway.port("local.management.port")));
        }
        if (Boolean.getBoolean("contract.add")) {
            add(found);
        }

        Set<String> listed = listed();
        assertThat(listed.stream().filter(name -> !found.contains(name)))
                .as("public names that were removed or renamed; restore them").isEmpty();
        assertThat(found.stream().filter(name -> !listed.contains(name)))
                .as("new public names; add them with ./mvnw -Pfast test -Dtest=PublicContractIT -Dcontract.add=true")
                .isEmpty();
    }

    private static SortedSet<String> listed() throws IOException {
        return new TreeSet<>(Files.readAllLines(LIST).stream().filter(line -> !line.startsWith("#")).toList());
    }

    private static void add(Set<String> found) throws IOException {
        List<String> comments = Files.readAllLines(LIST).stream().filter(line -> line.startsWith("#")).toList();
        SortedSet<String> all = listed();
        all.addAll(found);
        Files.writeString(LIST, String.join("\n", comments) + "\n" + String.join("\n", all) + "\n");
    }
}
