package io.kadmos.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import io.kadmos.http.RunningGateway;

/** {@code kadmos lock} in its own process, with real signals. */
@Tag("long")
final class LockCommandIT {

    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    /** A child, an orphan in a session of its own, and a child without the environment. */
    private static final String TREE = """
            sleep 600 & echo $!
            (setsid sleep 600 & echo $!)
            env -i sleep 600 & echo $!
            echo $$
            """;
    private static final int PROCESSES = 4;

    private static RunningGateway gateway;

    @TempDir
    private Path directory;
    private FaultyProxy proxy;
    private final List<Command> commands = new ArrayList<>();

    @BeforeAll
    static void start() {
        gateway = RunningGateway.start(ProcessCluster.LONG_DEADLINE);
    }

    @AfterAll
    static void stop() {
        gateway.close();
    }

    @BeforeEach
    void connect() throws IOException {
        proxy = new FaultyProxy(gateway.port("local.server.port"));
    }

    @AfterEach
    void disconnect() throws IOException {
        commands.forEach(command -> command.process().destroy());
        proxy.close();
    }

    @Test
    void waitsForTheLockAndReturnsTheExitCode() throws Exception {
        long earlier = Long.parseLong(
                gateway.send("LOCK", "/kv/busy", "other").headers().firstValue("Kadmos-Fence").orElseThrow());
        Command waiting = lock("busy", "--", "sh", "-c", "echo $KADMOS_FENCE $0; exit 7", "--help");
        Command impatient = lock("busy", "--wait", "0", "--", "echo", "ran");
        assertThat(impatient.exitCode()).isEqualTo(4);
        await().atMost(TIMEOUT).until(() -> waiting.err().contains("Waiting"));
        assertThat(impatient.out() + waiting.out()).isEmpty();

        gateway.send("UNLOCK", "/kv/busy", "other");
        assertThat(waiting.exitCode()).isEqualTo(7);
        assertThat(Long.parseLong(waiting.out().replace(" --help\n", ""))).isGreaterThan(earlier);
        assertThat(waiting.err()).doesNotContain("Error");
        assertThat(isLocked("busy")).isFalse();
    }

    @Test
    void releasesTheLockIfTheCommandCannotStart() throws Exception {
        assertThat(lock("missing", "--", directory.resolve("missing").toString()).exitCode()).isEqualTo(127);
        assertThat(isLocked("missing")).isFalse();
    }

    @Test
    void killsATreeThatIgnoresSigtermBeforeTheLockExpires() throws Exception {
        proxy.use(exchange -> {
            if (exchange.is("LOCK /")) {
                exchange.forward();
            } else {
                exchange.staySilent();
            }
        });
        Command command = lock("cut-off", "--ttl", "12s", "--", "sh", "-c", "trap '' TERM\n" + TREE + "wait");
        List<String> pids = awaitTree(command);
        await().atMost(TIMEOUT).pollInterval(Duration.ofMillis(20)).until(() -> !isLocked("cut-off"));
        assertThat(pids).noneMatch(LockCommandIT::isRunning);
        assertThat(command.exitCode()).isOne();
        assertThat(command.err()).contains("was lost");
    }

    @ParameterizedTest
    @CsvSource({"INT, 130", "TERM, 143"})
    void aSignalStopsTheTreeAndThenReleasesTheLock(String signal, int exitCode) throws Exception {
        Path proceed = directory.resolve("proceed");
        Command command = lock(signal, "--ttl", "1h", "--", "sh", "-c",
                "trap 'echo stopping >&2; until [ -e " + proceed + " ]; do sleep 0.1; done; exit' TERM\n" + TREE
                        + "while :; do sleep 1; done");
        List<String> pids = awaitTree(command);
        assertThat(Tool.named("sh").run("-c", "kill -" + signal + " " + command.process().pid()).status()).isZero();
        await().atMost(TIMEOUT).until(() -> command.err().contains("stopping"));
        assertThat(isLocked(signal)).isTrue();

        Files.createFile(proceed);
        assertThat(command.exitCode()).isEqualTo(exitCode);
        assertThat(pids).noneMatch(LockCommandIT::isRunning);
        assertThat(isLocked(signal)).isFalse();
    }

    @Test
    void stopsWhatTheCommandLeavesBehind() throws Exception {
        Command command = lock("left", "--", "sh", "-c", "(setsid sleep 600 & echo $!)");
        assertThat(isRunning(command.succeeded().strip())).isFalse();
        assertThat(command.err()).contains("left behind");
    }

    /** A shell's background job inherits an ignored SIGINT, so the default is restored. */
    private Command lock(String... arguments) throws IOException {
        Path out = Files.createTempFile(directory, "lock", ".out");
        Path err = Files.createTempFile(directory, "lock", ".err");
        commands.add(new Command(new ProcessBuilder(Stream.concat(Stream.of("env", "--default-signal=INT",
                Path.of(System.getProperty("java.home"), "bin", "java").toString(), "-XX:TieredStopAtLevel=1", "-jar",
                ProcessNode.jar().toString(), "lock", "--url", proxy.url()), Stream.of(arguments)).toList())
                .redirectOutput(out.toFile()).redirectError(err.toFile()).start(), out, err));
        return commands.getLast();
    }

    private static List<String> awaitTree(Command command) throws IOException {
        await().atMost(TIMEOUT).until(() -> command.out().lines().count() == PROCESSES);
        List<String> pids = command.out().lines().toList();
        assertThat(pids).allMatch(LockCommandIT::isRunning);
        return pids;
    }

    private static boolean isLocked(String key) {
        return gateway.get("/kv/" + key).statusCode() != 404;
    }

    private static boolean isRunning(String pid) {
        try {
            return !Files.readString(Path.of("/proc", pid, "stat")).contains(") Z ");
        } catch (IOException _) { // the process is gone
            return false;
        }
    }
}
