package io.kadmos.cli.process;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import io.kadmos.cli.common.Arguments;
import io.kadmos.cli.common.Failure;
import io.kadmos.cli.common.SavedVariables;
import io.kadmos.cli.common.Terminal;
import io.kadmos.client.internal.ClientFailure;
import io.kadmos.client.internal.Deadline;
import io.kadmos.client.internal.Nodes;

/** {@code kadmos dev}: starts a node in this process, and runs a program against it. The node ends with the process. */
public final class DevCommand {

    private static final String HELP = """
            Usage: kadmos dev [--port PORT] [--SETTING=VALUE...] [-- COMMAND...]
            Start one empty node for tests: in memory, on loopback, and without authentication.
              COMMAND...    A program to run with the node's URL in KADMOS_URL. Its exit code is returned.
                            Without it, the URL is printed, and the node runs until it is interrupted.
              --port PORT   The HTTP port. Default: a free one.
              --SETTING     One below kadmos.http, kadmos.limits, kadmos.policies, kadmos.audit or logging.level.

            Examples:
              kadmos dev -- mvn test
              kadmos dev --port 8080 --kadmos.http.allowed-origins=http://localhost:5173
            """;
    private static final Pattern PORT_OPTION = Pattern.compile("--port[= ]([0-9]{1,5})");
    /** The other settings could make the node keep files, or let other machines reach it. */
    private static final Pattern SETTING = Pattern
            .compile("(?s)--(kadmos\\.(http|limits|policies|audit)|logging\\.level)\\.[^=]+=.*");
    private static final int MAX_PORT = 65_535;
    private static final Set<String> CREDENTIALS = Set.of("KADMOS_TOKEN", "KADMOS_TOKEN_FILE", "KADMOS_CA_FILE",
            "KADMOS_CERT_FILE", "KADMOS_KEY_FILE");
    private static final Duration GRACE = Duration.ofSeconds(5);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

    private final Terminal terminal = Terminal.ofProcess();
    private final ProcessTree tree = new ProcessTree();
    private final CompletableFuture<Boolean> signalled = new CompletableFuture<>();
    private final CompletableFuture<Boolean> ended = new CompletableFuture<>();

    private DevCommand() {}

    /**
     * Runs the command, and exits.
     *
     * @param node starts a node with further arguments, and returns its URL; empty after it has logged a failure
     */
    public static void run(List<String> arguments, Function<List<String>, Optional<String>> node) {
        DevCommand command = new DevCommand();
        Runtime.getRuntime().addShutdownHook(new Thread(() -> {
            command.signalled.complete(true);
            command.ended.join();
        }));
        int exitCode;
        try {
            exitCode = command.execute(arguments, node);
        } catch (ClientFailure failure) {
            command.terminal.fail(failure);
            exitCode = Failure.exitCode(failure);
        } finally {
            command.ended.complete(true);
        }
        if (!command.signalled.isDone()) { // otherwise the JVM exits with 128 plus the number of the signal
            System.exit(exitCode);
        }
    }

    private int execute(List<String> arguments, Function<List<String>, Optional<String>> node) {
        List<String> options = arguments.stream().takeWhile(each -> !each.equals("--")).toList();
        List<String> program = arguments.stream().skip(options.size() + 1L).toList();
        if (options.equals(List.of("--help")) || options.equals(List.of("-h"))) {
            HELP.lines().forEach(terminal::print);
            terminal.flush();
            return 0;
        }
        if (program.isEmpty() && arguments.contains("--")) {
            throw Failure.usage("COMMAND must follow the argument --");
        }
        Arguments.requireDecoded(arguments);
        List<String> others = options.stream().filter(SETTING.asMatchPredicate().negate()).toList();
        String port = "--server.port=" + (others.isEmpty() ? 0 : port(String.join(" ", others)));
        String url = node.apply(Stream.concat(Stream.of(port), options.stream().filter(SETTING.asMatchPredicate()))
                .toList()).orElseThrow(() -> new Failure("the node has not started; the log above has the cause"));
        if (signalled.isDone()) {
            return 0;
        }
        if (!program.isEmpty()) {
            return runProgram(program, url);
        }
        terminal.print(url);
        terminal.flush();
        signalled.join();
        return 0;
    }

    private static int port(String options) {
        Matcher option = PORT_OPTION.matcher(options);
        if (!option.matches() || Integer.parseInt(option.group(1)) > MAX_PORT) {
            throw Failure.usage("invalid arguments \"" + options + "\": an option must be --port with a number up to "
                    + MAX_PORT + " or a setting from kadmos dev --help, and COMMAND must follow the argument --");
        }
        return Integer.parseInt(option.group(1));
    }

    private int runProgram(List<String> program, String url) {
        ProcessBuilder builder = new ProcessBuilder(program).inheritIO();
        SavedVariables.restore(builder.environment(), terminal);
        builder.environment().keySet().removeAll(CREDENTIALS);
        builder.environment().putAll(Map.of("KADMOS_URL", url, tree.marker(), "1"));
        try (SignalWitness witness = new SignalWitness()) {
            Process process = builder.start();
            tree.add(process.toHandle());
            while (process.isAlive() && !signalled.isDone()) {
                tree.track();
                Nodes.pause(POLL_INTERVAL);
            }
            if (witness.askWhetherSignalled()) {
                awaitEnd(); // many programs skip their cleanup at a second signal
            }
            if (tree.terminate()) {
                awaitEnd();
                tree.kill();
            }
            return process.onExit().join().exitValue();
        } catch (IOException e) {
            throw new Failure(LockedCommand.CANNOT_RUN, ClientFailure.describe(e));
        }
    }

    private void awaitEnd() {
        Deadline deadline = Deadline.after(GRACE);
        while (tree.isAlive() && !deadline.hasPassed()) {
            Nodes.pause(POLL_INTERVAL);
        }
    }
}
