package io.kadmos.cli.process;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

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
            Usage: kadmos dev [--port PORT] [-- COMMAND...]
            Start one empty node for tests: in memory, on loopback, and without authentication.
              COMMAND...    A program to run with the node's URL in KADMOS_URL. Its exit code is returned.
                            Without it, the URL is printed, and the node runs until it is interrupted.
              --port PORT   The HTTP port. Default: a free one.

            Example:
              kadmos dev -- mvn test
            """;
    private static final Pattern PORT_OPTION = Pattern.compile("--port[= ]([0-9]{1,5})");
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
     * @param node starts a node on a port, which is 0 for any, and returns its URL; empty after it has logged a failure
     */
    public static void run(List<String> arguments, IntFunction<Optional<String>> node) {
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

    private int execute(List<String> arguments, IntFunction<Optional<String>> node) {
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
        String url = node.apply(options.isEmpty() ? 0 : port(String.join(" ", options)))
                .orElseThrow(() -> new Failure("the node has not started; if --port is in use, omit that option"));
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
            throw Failure.usage("invalid arguments \"" + options + "\": the only option is --port, with a number up to "
                    + MAX_PORT + ", and COMMAND must follow the argument --");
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
