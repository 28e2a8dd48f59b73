package io.kadmos.benchmark;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.File;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** A client in its own process, which takes and prints lines. */
record ClientProcess(Process process) implements AutoCloseable {

    private static final int MAX_MINUTES = 5;

    /** Starts a process that is killed after five minutes, so that no wait for it is endless. */
    static ClientProcess start(ProcessBuilder program) throws IOException {
        Process process = program.redirectError(Redirect.appendTo(new File("target/benchmark-logs/clients.log")))
                .start();
        CompletableFuture.delayedExecutor(MAX_MINUTES, TimeUnit.MINUTES).execute(process::destroyForcibly);
        return new ClientProcess(process);
    }

    /** Sends a command to a driver of the clients' tests, and returns whether the call succeeded. */
    boolean call(String command) throws IOException {
        process.outputWriter(UTF_8).append(command).append('\n').flush();
        String result = process.inputReader(UTF_8).readLine();
        return result != null && !result.startsWith("error ") && !result.equals("taken");
    }

    boolean hasOutput() throws IOException {
        return process.inputReader(UTF_8).ready();
    }

    /** Waits for a line with the text. Returns false if the process ends first. */
    boolean awaitLine(String text) {
        return process.inputReader(UTF_8).lines().anyMatch(line -> line.contains(text));
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
