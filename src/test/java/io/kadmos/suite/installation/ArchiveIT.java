package io.kadmos.suite.installation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

import io.kadmos.testing.FreePorts;
import io.kadmos.testing.JavaCommand;
import io.kadmos.testing.ProcessCluster;
import io.kadmos.testing.ProcessNode;
import io.kadmos.testing.Script;

/**
 * Unpacks the archive into a path with spaces, and uses it through a chain of symbolic links. If the tests run as root,
 * nodes and clients run as a user who cannot write to the installation.
 */
@Tag("long")
@Order(2)
@EnabledOnOs(OS.LINUX)
final class ArchiveIT {

    private static final Duration START_TIMEOUT = Duration.ofMinutes(5);
    private static final int NODES = 3;
    private static final String PRELUDE = """
            umask 022
            home="$PWD/program files/kadmos"
            PATH="$PWD/links:$PATH"
            unprivileged=
            [ "$(id -u)" != 0 ] || unprivileged='setpriv --reuid 65534 --regid 65534 --clear-groups'
            """;

    @TempDir
    private static Path directory;

    @BeforeAll
    static void install() throws Exception {
        run("""
                chmod 755 .
                mkdir -p "$home" links
                mkdir -m 777 work
                tar -xzf "${JAR%.jar}.tar.gz" -C "$home" --strip-components 1
                ln -s "$home" current
                ln -s ../current/bin/kadmos links/kadmos
                """);
    }

    @Test
    void containsTheJarAndItsCompanionsOwnedByRoot() throws Exception {
        assertThat(directory.resolve("current/lib/kadmos.jar")).hasSize(Files.size(ProcessNode.jar()));
        assertThat(run("tar --numeric-owner -tvzf \"${JAR%.jar}.tar.gz\"").lines())
                .allMatch(line -> line.matches("-rw.r-.r-. 0/0 .*"))
                .map(line -> line.replaceFirst(".* kadmos-[^/]+/", ""))
                .contains("clients/python/pyproject.toml", "clients/javascript/package.json", "clients/java/pom.xml",
                        "clients/python/README.md", "clients/javascript/README.md", "clients/java/README.md")
                .filteredOn(file -> !file.startsWith("clients/"))
                .containsExactlyInAnyOrder("bin/kadmos", "lib/kadmos.jar", "conf/jvm.options", "LICENSE", "README.md",
                        "conf/application.example.yml", "systemd/kadmos.service", "THIRD-PARTY-NOTICES.txt",
                        "monitoring/alerts.yml", "monitoring/dashboard.json");
    }

    @Test
    void helpListsTheCommandsOfNodesAndOfTheClient() throws Exception {
        assertThat(run("$unprivileged kadmos --help")).contains("kadmos serve", "kadmos demo", "remove-node");
        assertThat(run("kadmos demo --server.port=1 || echo status $?")).contains("unknown argument", "status 2");
        assertThat(run("kadmos help Serv")).contains("unknown command", "remove-node");
        assertThat(run("kadmos serv || echo status $?")).contains("status 2");
    }

    @Test
    void skipsAnOldJavaAndNamesItIfThereIsNoOther() throws Exception {
        run("""
                mkdir -p old/bin
                printf '#!/bin/sh\\necho openjdk version \\\\"17.0.1\\\\" >&2\\n' > old/bin/java
                chmod +x old/bin/java
                sed 's|/usr/lib/jvm|/nonexistent|' "$home/bin/kadmos" > "$home/bin/without-system-java"
                """);

        assertThat(run("PATH=$JAVA_HOME/bin:$PATH JAVA_HOME=$PWD/old kadmos --version")).startsWith("Kadmos ");
        assertThat(run("PATH=$PWD/old/bin:$PATH JAVA_HOME= sh current/bin/without-system-java || echo status $?"))
                .contains("requires Java 25", "old/bin/java is version 17", "status 1");
    }

    @Test
    void startsOnALaterJavaThatHasDroppedAnOption() throws Exception {
        assertThat(run("""
                mkdir -p later/bin && echo 'JAVA_VERSION="29"' > later/release
                printf '#!/bin/sh\\nexec "%s/bin/java" -XX:DroppedOption=70 "$@"\\n' "$JAVA_HOME" > later/bin/java
                chmod +x later/bin/java
                JAVA_HOME=$PWD/later kadmos serve --version
                """)).contains("Kadmos ");
    }

    @Test
    void aFailedTrainingNamesItsCause() throws Exception {
        assertThat(run("JAVA_OPTS=\"$JAVA_OPTS -Dkadmos.unheard=1\" kadmos train || echo status $?"))
                .contains("unknown setting kadmos.unheard", "the training failed", "status 1")
                .doesNotContain("Skipping");
    }

    @Test
    void threeNodesRunWithTheExampleSettingsAndTheCacheUntilItIsOutdated() throws Exception {
        assertThat(run("KADMOS_HTTP_AUTH_MODE=token kadmos train")).as("a node's variables do not disturb the training")
                .contains("Created ");
        assertThat(run("grep -l T13ServerHelloProducer current/lib/*.aot")).as("both caches cover a TLS handshake")
                .contains("lib/kadmos-", "lib/client-");
        List<Integer> ports = Stream.generate(FreePorts::draw).limit(NODES).toList();
        List<Integer> peerPorts = Stream.generate(FreePorts::draw).limit(NODES).toList();
        try (Script first = serve(0, ports, peerPorts);
                Script second = serve(1, ports, peerPorts);
                Script third = serve(2, ports, peerPorts)) {
            for (Script node : List.of(first, second, third)) {
                await().atMost(START_TIMEOUT)
                        .until(() -> node.output().contains("readiness=ready") || !node.process().isAlive());
                assertThat(node.output()).contains("readiness=ready");
            }
            String process = "/proc/" + first.process().pid();
            assertThat(run("$unprivileged cat " + process + "/maps")).contains(".aot");
            assertThat(run("stat -c %u work/0").strip()).isNotEqualTo("0");

            client(ports.get(0), "put 'a key' '* $HOME'");
            first.process().destroy();
            assertThat(first.process().waitFor(START_TIMEOUT)).isTrue();
            assertThat(first.process().exitValue()).isEqualTo(143);
            assertThat(first.output()).contains("stopped");
            assertThat(client(ports.get(1), "get 'a key'")).isEqualTo("* $HOME");
            assertThat(run("JAVA_TOOL_OPTIONS=-XX:AOTMode=on kadmos --version")).as("the client uses its cache")
                    .contains("Kadmos ");
            assertThat(run("bash -x current/bin/kadmos --version")).containsPattern("AOTCache=.*/client-");
            assertThat(client(ports.get(2), "get missing || echo status $?")).contains("status 3");
        }

        assertThat(run("echo -XX:-UseCompactObjectHeaders >> current/conf/jvm.options; kadmos serve --version"))
                .contains("ignoring an outdated", "Kadmos ").doesNotContain("[aot]");
    }

    private static Script serve(int index, List<Integer> ports, List<Integer> peerPorts) throws IOException {
        String seeds = peerPorts.stream().map(port -> "127.0.0.1:" + port).collect(Collectors.joining(","));
        return start("""
                cd work
                sed -e 's/name: node-0/name: node-%1$d/' -e 's|/var/lib/kadmos|./%1$d|' -e 's/seeds: .*/seeds: %2$s/' \
                    -e 's/secret: ""/secret: %3$s/' -e 's/port: 8080$/port: %4$d/' -e 's/port: 9080$/port: 0/' \
                    "$home/conf/application.example.yml" > %1$d.yml
                exec $unprivileged kadmos serve --spring.config.additional-location="$PWD/%1$d.yml" \
                    --server.address=127.0.0.1 --management.server.address=127.0.0.1 --kadmos.node.stop-delay=0s \
                    --kadmos.peer.bind-host=127.0.0.1 --kadmos.peer.port=%5$d
                """.formatted(index, seeds, ProcessCluster.SECRET, ports.get(index), peerPorts.get(index)));
    }

    private static String client(int port, String arguments) throws Exception {
        return run("KADMOS_URL=http://127.0.0.1:" + port + " $unprivileged kadmos " + arguments);
    }

    private static String run(String script) throws Exception {
        return start(script).succeed();
    }

    private static Script start(String script) throws IOException {
        return Script.start(directory, JavaCommand.launcherEnvironment(), PRELUDE + script);
    }
}
