package io.kadmos.suite.installation;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

import io.kadmos.testing.FreePorts;
import io.kadmos.testing.ProcessNode;

/** Tests that a node bound to loopback has no socket that other machines can reach, even one opened by a library. */
@EnabledOnOs(value = OS.LINUX, disabledReason = "it reads /proc")
@Tag("long")
final class LoopbackIT {

    private static final List<String> TABLES = List.of("udp", "udp6", "tcp", "tcp6");
    /** 127.0.0.1 in the kernel's notation, as IPv4 and as IPv4-mapped IPv6. */
    private static final Set<String> LOOPBACK = Set.of("0100007F", "0000000000000000FFFF00000100007F");
    private static final int LOCAL = 1;
    private static final int STATE = 3;
    private static final int INODE = 9;
    /** The states of an unconnected UDP socket and of a listening TCP socket. */
    private static final Set<String> OPEN = Set.of("07", "0A");

    @TempDir
    private Path directory;
    private ProcessNode node;

    @BeforeEach
    void start() throws Exception {
        node = new ProcessNode(directory.resolve("alone"), FreePorts.draw(), List.of("--server.address=127.0.0.1",
                "--management.server.address=127.0.0.1", "--kadmos.peer.bind-host=127.0.0.1"));
        node.start();
        node.awaitReady();
    }

    @AfterEach
    void kill() {
        node.kill();
    }

    @Test
    void hasNoOpenSocketElsewhere() throws Exception {
        assertThat(node.put("key", "value")).isEqualTo(201);

        assertThat(openSockets()).hasSizeGreaterThanOrEqualTo(3)
                .allMatch(address -> LOOPBACK.contains(address.substring(0, address.indexOf(':'))));
    }

    /** The local addresses, with their ports. */
    private List<String> openSockets() throws IOException {
        Path process = Path.of("/proc", Long.toString(node.pid()));
        Set<String> own;
        try (Stream<Path> files = Files.list(process.resolve("fd"))) {
            own = files.map(LoopbackIT::target).collect(Collectors.toSet());
        }
        List<String> found = new ArrayList<>();
        for (String table : TABLES) {
            for (String line : Files.readAllLines(process.resolve("net").resolve(table))) {
                String[] columns = line.strip().split(" +", -1);
                if (OPEN.contains(columns[STATE]) && own.contains("socket:[" + columns[INODE] + "]")) {
                    found.add(columns[LOCAL]);
                }
            }
        }
        return found;
    }

    private static String target(Path file) {
        try {
            return Files.readSymbolicLink(file).toString();
        } catch (IOException e) {
            return ""; // closed meanwhile
        }
    }
}
