package io.kadmos.suite.installation;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

import io.kadmos.testing.FreePorts;
import io.kadmos.testing.ProcessNode;

/** The priority of the optimizing compiler, on which the startup time depends when cores are scarce. */
@Tag("long")
@EnabledOnOs(OS.LINUX)
final class CompilerPriorityIT {

    @Test
    void aNodeLowersThePriorityOfTheOptimizingCompiler(@TempDir Path directory) throws Exception {
        ProcessNode node = new ProcessNode(directory.resolve("node"), FreePorts.draw(), List.of());
        node.start(List.of("-XX:TieredStopAtLevel=4", "-XX:-UseDynamicNumberOfCompilerThreads"));
        try {
            node.awaitReady();
            // The name has a space, so the nice value is the 20th word; see proc_pid_stat(5).
            Process niceValues = new ProcessBuilder("sh", "-c",
                    "grep -hs 'C2 Compiler' /proc/" + node.pid() + "/task/*/stat | cut -d ' ' -f 20").start();

            assertThat(niceValues.inputReader().readAllLines()).containsOnly("10");
        } finally {
            node.kill();
        }
    }
}
