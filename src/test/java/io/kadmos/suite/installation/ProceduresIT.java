package io.kadmos.suite.installation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

import io.kadmos.testing.JavaCommand;
import io.kadmos.testing.ManualStep;
import io.kadmos.testing.Script;

/**
 * Runs the procedures of the guide as they are printed, against one cluster from {@code kadmos init}. The scripts in
 * src/test/procedures provide the machines and the order. They name a step by its heading and its number, such as
 * {@code adding-a-machine-2}.
 */
@Tag("long")
@Order(1)
@EnabledOnOs(OS.LINUX)
@Timeout(value = 2, unit = TimeUnit.HOURS)
final class ProceduresIT {

    private static final List<String> PAGES = List.of("installing", "deploying", "security", "operations", "backup",
            "recovery", "upgrading", "policies", "reference/security", "reference/stored-access");
    /** These sections need a build, Docker, a second version or a cluster that is not from {@code kadmos init}. */
    private static final List<String> NOT_RUN = List.of("building-the-archive", "installing-another-version", "docker",
            "faster-startup", "turning-on-tokens-by-hand", "tls-and-client-certificates", "adding-a-node",
            "rolling-upgrade");

    @Test
    void everyStepWorksOnASecureClusterAndEveryCheckCanFail(@TempDir Path directory) throws Exception {
        assumeTrue("root".equals(System.getProperty("user.name")), "namespaces need root");
        Path steps = Files.createDirectory(directory.resolve("steps"));
        List<String> names = new ArrayList<>();
        for (String page : PAGES) {
            for (String section : Files.readString(Path.of("docs", page + ".md")).split("(?m)^(?=#{2,3} )", -1)) {
                names.addAll(write(section, steps));
            }
        }

        Map<String, String> environment = new HashMap<>(JavaCommand.launcherEnvironment());
        environment.put("SCRIPTS", Path.of("src/test/procedures").toAbsolutePath().toString());
        // The nodes end with their PID namespace.
        String output = Script.start(directory, environment,
                "chmod 755 .; unshare --mount --net --pid --mount-proc --kill-child bash \"$SCRIPTS/procedures.sh\"")
                .succeed(Duration.ofMinutes(30));

        System.out.println(output);
        assertThat(output.lines()).containsAll(names.stream().map(name -> "passed: " + name).toList());
    }

    private static List<String> write(String section, Path steps) throws IOException {
        String heading = section.lines().findFirst().orElseThrow().replaceFirst("#+ ", "").toLowerCase(Locale.ROOT)
                .replace(' ', '-');
        List<String> names = new ArrayList<>();
        for (ManualStep step : NOT_RUN.contains(heading) ? List.<ManualStep>of() : ManualStep.in(section)) {
            names.add(heading + "-" + (names.size() + 1));
            Files.writeString(steps.resolve(names.getLast()), step.commands());
            Files.write(steps.resolve(names.getLast() + ".expected"), step.expected());
        }
        return names;
    }
}
