package io.kadmos.cli.process;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

import io.kadmos.cli.common.Terminal;
import io.kadmos.client.internal.Deadline;

/**
 * A second process that stops the command of {@code kadmos lock} if {@code kadmos} itself no longer can. Java cannot
 * catch most signals, and no program can catch a crash or a pause. So {@code kadmos} reports each renewal through a
 * pipe, as a line with the command's process ID and the time for SIGKILL. The watchdog kills the command at that time,
 * and begins to stop it as soon as the pipe closes.
 */
final class Watchdog implements AutoCloseable {

    /** Ignores what is sent to the whole process group. With {@code -Xrs}, the JVM leaves these signals ignored. */
    private static final String IGNORE_SIGNALS = """
            signal=1
            while [ $signal -le 64 ]; do command trap '' $signal 2> /dev/null; signal=$((signal + 1)); done
            exec "$@"
            """;
    private static final Duration POLL_INTERVAL = Duration.ofMillis(50);
    private static final String CLOSED = "";

    private final Process process;
    private Instant reported = Instant.MIN;

    private Watchdog(Process process) {
        this.process = process;
    }

    /** Starts a watchdog for the processes that have the marker, and returns when it runs. */
    static Watchdog start(String marker, Duration grace) throws IOException {
        List<String> java = List.of(Path.of(System.getProperty("java.home"), "bin", "java").toString(), "-Xrs",
                "-Xmx32m", "-Xss512k", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-XX:-UsePerfData",
                "-Xlog:disable", "-cp", System.getProperty("java.class.path"), Watchdog.class.getName(), marker,
                grace.toString());
        ProcessBuilder builder = new ProcessBuilder().redirectError(Redirect.INHERIT);
        if (Files.isExecutable(Path.of("/bin/sh"))) {
            builder.command().addAll(List.of("/bin/sh", "-c", IGNORE_SIGNALS, "kadmos-watchdog"));
        }
        builder.command().addAll(java);
        builder.environment().keySet().removeAll(List.of("JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS"));
        Process process = builder.start();
        if (process.getInputStream().read() != '\n') {
            process.destroyForcibly();
            throw new IOException("its process has ended at once");
        }
        return new Watchdog(process);
    }

    /** Postpones SIGKILL for the command's processes to this time. */
    void killAt(Deadline deadline, Process command) throws IOException {
        Instant time = Instant.now().plus(deadline.remaining());
        if (Duration.between(reported, time).abs().compareTo(POLL_INTERVAL) > 0) {
            OutputStream pipe = process.getOutputStream();
            pipe.write((command.pid() + " " + time.toEpochMilli() + "\n").getBytes(StandardCharsets.US_ASCII));
            pipe.flush();
            reported = time;
        }
    }

    @Override
    public void close() {
        process.toHandle().destroyForcibly(); // Process would also close the pipe
        process.onExit().join();
    }

    /** Runs in the watchdog's process. The arguments are the marker and the grace period. */
    static void main(String[] arguments) throws InterruptedException {
        Terminal terminal = Terminal.ofProcess();
        BlockingQueue<String> reports = new LinkedBlockingQueue<>();
        Thread.ofPlatform().daemon().start(() -> {
            try {
                new BufferedReader(new InputStreamReader(terminal.in(), StandardCharsets.US_ASCII)).lines()
                        .forEach(reports::add);
            } finally {
                reports.add(CLOSED);
            }
        });
        ProcessTree tree = new ProcessTree(arguments[0]);
        terminal.print("");
        terminal.flush();

        Optional<Deadline> killAt = Optional.empty();
        while (killAt.filter(Deadline::hasPassed).isEmpty()) {
            String report = reports.poll(POLL_INTERVAL.toMillis(), TimeUnit.MILLISECONDS);
            if (report == null) {
                tree.track();
            } else if (report.equals(CLOSED)) {
                Deadline grace = Deadline.after(killAt.isPresent() ? Duration.parse(arguments[1]) : Duration.ZERO);
                Deadline end = killAt.map(grace::orEarlier).orElse(grace);
                tree.terminate();
                while (!end.hasPassed() && tree.isAlive()) {
                    Thread.sleep(POLL_INTERVAL);
                }
                break;
            } else {
                String[] fields = report.split(" ", 2);
                if (killAt.isEmpty()) {
                    ProcessHandle.of(Long.parseLong(fields[0])).ifPresent(tree::add);
                }
                killAt = Optional.of(
                        Deadline.after(Duration.ofMillis(Long.parseLong(fields[1]) - System.currentTimeMillis())));
            }
        }
        tree.kill();
        terminal.warn("the command is stopped, because kadmos no longer renews its lock");
    }
}
