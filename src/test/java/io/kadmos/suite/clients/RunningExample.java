package io.kadmos.suite.clients;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedReader;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;

import io.kadmos.testing.Tool;

/** A program that runs once, or again whenever it has ended, and the output of all its runs. Thread-safe. */
final class RunningExample implements AutoCloseable {

    static final Duration TIMEOUT = Duration.ofMinutes(5);

    private static final Duration RESTART_DELAY = Duration.ofSeconds(3);
    private static final int TAIL_LINES = 30;

    private final String name;
    private final ProcessBuilder program;
    private final Queue<String> lines = new ConcurrentLinkedQueue<>();
    private final Queue<String> failedRuns = new ConcurrentLinkedQueue<>();
    private final CountDownLatch lastRun;
    private final FutureTask<Integer> runs = new FutureTask<>(this::supervise);
    private volatile Process process;

    RunningExample(String name, ProcessBuilder program, boolean isRepeated) throws IOException {
        this.name = name;
        this.program = program;
        this.lastRun = new CountDownLatch(isRepeated ? 1 : 0);
        this.process = program.start();
        Thread.ofPlatform().daemon().start(runs);
    }

    private int supervise() throws IOException, InterruptedException {
        do {
            int earlierLines = lines.size();
            try (BufferedReader output = process.inputReader(UTF_8)) {
                output.lines().map(line -> line.replaceAll(" +", " ")).forEach(lines::add);
            }
            if (process.waitFor() != 0) {
                failedRuns.add(lines.stream().skip(earlierLines).collect(Collectors.joining("\n")));
            }
        } while (!lastRun.await(RESTART_DELAY.toMillis(), TimeUnit.MILLISECONDS) && restartUnlessStopped());
        return process.exitValue();
    }

    private synchronized boolean restartUnlessStopped() throws IOException {
        if (lastRun.getCount() == 0) {
            return false;
        }
        process = program.start();
        return true;
    }

    String name() {
        return name;
    }

    /** The rest of each line that has the prefix. Consecutive spaces count as one. */
    List<String> lines(String prefix) {
        return lines.stream().filter(line -> line.startsWith(prefix)).map(line -> line.substring(prefix.length()))
                .toList();
    }

    /** The output of each run whose exit status was not 0. */
    List<String> failedRuns() {
        return List.copyOf(failedRuns);
    }

    boolean hasEnded() {
        return runs.isDone();
    }

    /** Sends a signal, such as TERM, unless the program is between two runs. */
    void signal(String signal) throws IOException, InterruptedException {
        Process current = process;
        if (current.isAlive()) {
            Tool.Result result = Tool.named("kill").run("-" + signal, Long.toString(current.pid()));
            assertThat(result.status() == 0 || current.waitFor(TIMEOUT)).as(result.output()).isTrue();
        }
    }

    synchronized void stopRepeating() {
        lastRun.countDown();
    }

    /** Waits for the last run, and returns its exit status. */
    int awaitEnd() throws InterruptedException, ExecutionException {
        try {
            return runs.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        } catch (TimeoutException e) {
            throw new AssertionError("no end of " + this, e);
        }
    }

    @Override
    public void close() {
        stopRepeating();
        process.destroyForcibly().onExit().join();
    }

    @Override
    public String toString() {
        return lines.stream().skip(Math.max(0, lines.size() - TAIL_LINES))
                .collect(Collectors.joining("\n", name + ", whose output ends with:\n", "\n"));
    }
}
