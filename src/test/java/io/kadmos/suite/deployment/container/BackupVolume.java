package io.kadmos.suite.deployment.container;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.testcontainers.containers.Network;

/** A volume at /backups, and containers that use it with the restrictions of the chart's Jobs. */
final class BackupVolume implements AutoCloseable {

    private final String name = "kadmos-test-backups-" + UUID.randomUUID();
    private final String image;

    /** Creates the volume with the owner and mode that {@code fsGroup} gives it on Kubernetes. */
    BackupVolume(String image) throws IOException {
        this.image = image;
        docker(List.of("run", "--rm", "--network=none", "--user=0", "--volume=" + name + ":/backups",
                "--entrypoint=sh", image, "-c", "chgrp 10001 /backups && chmod 2775 /backups"));
    }

    /** Runs a command that must succeed against a node, and returns its output. */
    String run(Network network, String node, List<String> command) throws IOException {
        List<String> arguments = new ArrayList<>(List.of("run", "--rm", "--read-only", "--tmpfs=/tmp", "--memory=256m",
                "--cap-drop=ALL", "--network=" + network.getId(), "--volume=" + name + ":/backups",
                "--env=KADMOS_URL=http://" + node + ":8080", "--entrypoint=" + command.getFirst(), image));
        arguments.addAll(command.subList(1, command.size()));
        return docker(arguments);
    }

    @Override
    public void close() throws IOException {
        docker(List.of("volume", "rm", name));
    }

    private static String docker(List<String> arguments) throws IOException {
        List<String> command = new ArrayList<>(List.of("docker"));
        command.addAll(arguments);
        Process process = new ProcessBuilder(command).start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        String errors = new String(process.getErrorStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.onExit().join().exitValue()).as("%s: %s%s", command, output, errors).isZero();
        return output;
    }
}
