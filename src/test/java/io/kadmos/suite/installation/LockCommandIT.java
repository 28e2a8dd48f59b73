package io.kadmos.suite.installation;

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
import org.junit.jupiter.params.provider.ValueSource;

import io.kadmos.http.RunningGateway;
import io.kadmos.testing.Command;
import io.kadmos.testing.FaultyProxy;
import io.kadmos.testing.JavaCommand;
import io.kadmos.testing.ProcessCluster;
import io.kadmos.testing.ProcessNode;
import io.kadmos.testing.Tool;

/** {@code kadmos lock} from the archive's launcher, in a process group of its own and with real signals. */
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
    private static Path home;

    @TempDir
    private Path directory;
    private FaultyProxy proxy;
    private final List<Command> commands = new ArrayList<>();

    @BeforeAll
    static void start() throws IOException {
        Files.copy(Path.of("src/dist/bin/kadmos"), Files.createDirectory(home.resolve("bin")).resolve("kadmos"));
        Files.createSymbolicLink(Files.createDirectory(home.resolve("lib")).resolve("kadmos.jar"),
                ProcessNode.jar().toAbsolutePath());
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
        Command command = lock(signal, "--value", "host:80", "--ttl", "1h", "--grace", "5m", "--", "sh", "-c",
                "trap 'echo stopping >&2; until [ -e " + proceed + " ]; do sleep 0.1; done; exit' TERM\n" + TREE
                        + "while :; do sleep 1; done");
        List<String> pids = awaitTree(command);
        kill(signal, command.process().pid());
        await().atMost(TIMEOUT).until(() -> command.err().contains("stopping"));
        assertThat(gateway.get("/kv/" + signal).body()).endsWith(",\"value\":\"host:80\"}");

        Files.createFile(proceed);
        assertThat(command.exitCode()).isEqualTo(exitCode);
        assertThat(pids).noneMatch(LockCommandIT::isRunning);
        assertThat(isLocked(signal)).isFalse();
    }

    @Test
    void stopsWhatTheCommandLeavesBehind() throws Exception {
        Command command = lock("left", "--grace", "1s", "--", "sh", "-c", "(setsid sleep 600 & echo $!)");
        assertThat(isRunning(command.succeeded().strip())).isFalse();
        assertThat(command.err()).contains("left behind");
    }

    @Test
    void letsADaemonContinueOnRequest() throws Exception {
        String daemon = lock("daemon", "--keep-processes", "--", "sh", "-c", "(setsid sleep 600 >&- 2>&- & echo $!)")
                .succeeded().strip();
        try {
            assertThat(isRunning(daemon)).isTrue();
            lock("daemon", "--wait", "0", "--", "true").succeeded();
        } finally {
            ProcessHandle.of(Long.parseLong(daemon)).ifPresent(ProcessHandle::destroy);
        }
    }

    @Test
    void waitsForTheProcessesThatOutliveTheCommand() throws Exception {
        Command command = lock("outlived", "--grace", "5m", "--", "bash", "-c",
                "seq 3 | tee >(sleep 2; cat > copy) > /dev/null");
        assertThat(command.succeeded() + command.err()).isEmpty();
        assertThat(directory.resolve("copy")).hasContent("1\n2\n3");
    }

    @Test
    void aPauseDoesNotUseUpTheGracePeriod() throws Exception {
        Command command = lock("paused", "--ttl", "1h", "--grace", "6s", "--", "sh", "-c",
                "(sleep 1; echo started; until [ -e proceed ]; do sleep 0.1; done; sleep 1; echo done) &");
        await().atMost(TIMEOUT).until(() -> command.out().contains("started"));
        kill("STOP", -command.process().pid());
        Thread.sleep(6_000);
        Files.createFile(directory.resolve("proceed"));
        kill("CONT", -command.process().pid());
        assertThat(command.succeeded()).endsWith("done\n");
    }

    /** Ctrl-C signals the whole process group, and so do systemd and {@code timeout}. */
    @ParameterizedTest
    @CsvSource({"INT, 130", "TERM, 143", "HUP, 129"})
    void addsNoSignalToOneThatTheCommandHasReceived(String signal, int exitCode) throws Exception {
        Command command = lock("group-" + signal, "--grace", "5m", "--", "bash", "-c", """
                for name in INT TERM HUP; do trap "echo $name; cleanup=20" $name; done
                echo started
                until [ "$cleanup" = 0 ]; do sleep 0.1; cleanup=${cleanup:+$((cleanup - 1))}; done
                echo cleaned up""");
        await().atMost(TIMEOUT).until(() -> command.out().contains("started"));
        kill(signal, -command.process().pid());
        assertThat(command.exitCode()).isEqualTo(exitCode);
        assertThat(command.out().lines()).containsExactly("started", signal, "cleaned up");
    }

    @Test
    void reportsACleanupThatOutlastsTheGracePeriod() throws Exception {
        Command command = lock("slow-cleanup", "--grace", "1s", "--", "bash", "-c",
                "trap 'sleep 600' INT; echo started; while sleep 0.1; do :; done");
        await().atMost(TIMEOUT).until(() -> command.out().contains("started"));
        kill("INT", -command.process().pid());
        assertThat(command.exitCode()).isEqualTo(130);
        assertThat(command.err()).contains("--grace");
    }

    /** The first two end the JVM without its shutdown hooks, and the last one pauses it. */
    @ParameterizedTest
    @ValueSource(strings = {"USR1", "KILL", "STOP"})
    void noSignalLeavesTheCommandRunningWithoutTheLock(String signal) throws Exception {
        String key = "abrupt-" + signal;
        Command command = lock(key, "--ttl", "12s", "--", "sh", "-c", "trap '' TERM\n" + TREE + "wait");
        List<String> pids = awaitTree(command);
        try {
            kill(signal, command.process().pid());
            await().atMost(TIMEOUT).pollInterval(Duration.ofMillis(20)).until(() -> !isLocked(key));
            assertThat(pids).noneMatch(LockCommandIT::isRunning);
        } finally {
            command.process().destroyForcibly();
            pids.forEach(pid -> ProcessHandle.of(Long.parseLong(pid)).ifPresent(ProcessHandle::destroyForcibly));
        }
    }

    @Test
    void givesTheCommandTheSameEnvironmentLimitsAndSignalsAsFlock() throws Exception {
        List<String> variables = List.of("home=a", "jar=b", "java=c", "options=d", "cache=e", "app.mode=f=g\nh",
                "INPUT_DRY-RUN=", "BASH_FUNC_greet%%=() { :; }");
        for (List<String> program : List.of(List.of("env", "-0"), List.of("grep", "^Sig[BI]", "/proc/self/status"),
                List.of("cat", "/proc/self/limits"))) {
            List<String> prefix = concat(List.of("prlimit", "--nofile=1000:", "env"), variables);
            String expected = run(concat(prefix, List.of("flock", "file"), program)).succeeded();
            String actual = run(concat(prefix, launcher(), List.of("same", "--"), program)).succeeded();
            assertThat(actual.split("\0"))
                    .filteredOn(entry -> !entry.matches("(?s)(_?KADMOS_(LEASE|FENCE|LOCK)|PWD).*"))
                    .containsExactlyInAnyOrderElementsOf(
                            Stream.of(expected.split("\0")).filter(entry -> !entry.startsWith("PWD=")).toList());
        }
    }

    @Test
    void givesTheCommandNoFileOfTheJvmIfStandardInputIsClosed() throws Exception {
        assertThat(run(concat(List.of("sh", "-c", "exec \"$@\" <&-", "sh"), launcher(),
                List.of("closed", "--", "readlink", "/proc/self/fd/0"))).succeeded()).isEqualTo("/dev/null\n");
    }

    @Test
    void writesNoThreadDumpIntoTheOutputOfTheCommand() throws Exception {
        Command command = lock("quit", "--", "sh", "-c", "echo started; until [ -e proceed ]; do sleep 0.1; done");
        await().atMost(TIMEOUT).until(() -> command.out().contains("started"));
        kill("QUIT", command.process().pid());
        await().atMost(TIMEOUT).until(() -> (command.out() + command.err()).contains("thread dump"));
        Files.createFile(directory.resolve("proceed"));
        assertThat(command.succeeded()).isEqualTo("started\n");
    }

    private Command lock(String... arguments) throws IOException {
        return run(concat(launcher(), List.of(arguments)));
    }

    private List<String> launcher() {
        return List.of("sh", home.resolve("bin/kadmos").toString(), "lock", "--url", proxy.url());
    }

    /** A shell's background job inherits ignored signals, so their defaults are restored. */
    private Command run(List<String> line) throws IOException {
        Path out = Files.createTempFile(directory, "lock", ".out");
        Path err = Files.createTempFile(directory, "lock", ".err");
        ProcessBuilder builder = new ProcessBuilder(concat(List.of("setsid", "env", "--default-signal"), line))
                .directory(directory.toFile()).redirectOutput(out.toFile()).redirectError(err.toFile());
        builder.environment().put("JAVA_HOME", JavaCommand.home());
        builder.environment().put("KADMOS_CLIENT_CACHE", "off");
        commands.add(new Command(builder.start(), out, err));
        return commands.getLast();
    }

    @SafeVarargs
    private static List<String> concat(List<String>... parts) {
        List<String> all = new ArrayList<>();
        for (List<String> part : parts) {
            all.addAll(part);
        }
        return all;
    }

    /** A negative ID names a process group. */
    private static void kill(String signal, long id) throws Exception {
        assertThat(Tool.named("bash").run("-c", "kill -s " + signal + " -- " + id).status()).isZero();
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
