package io.kadmos.suite.clients;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/**
 * A program that calls one client for each line of its input, and prints the result as one line. A failure is printed
 * as {@code error STATUS TYPE IS-OUTCOME-UNKNOWN MESSAGE}. The three programs are in src/test/resources/clients.
 *
 * <p>
 * A {@code -} stands for an absent argument. Between {@code lock} and {@code unlock}, the lock guards {@code transact}
 * and {@code move}. The variable {@code RETRY_FOR} has the client's retry time, and {@code TOKEN_FILE} a file with its
 * token. A command that begins with {@code start} makes many calls at once, and {@code join} counts their successes.
 */
final class ClientDriver implements AutoCloseable {

    private static final String NAME = "Driver";
    private static final String END = "the program has ended";
    /** Shorter than the retry time, so that a call which should fail at once cannot pass by giving up. */
    private static final int TIMEOUT_SECONDS = 180;
    private static final int RETRY_SECONDS = 300;

    private final InstalledClients clients;
    private final Process process;
    private final Writer input;
    private final BlockingQueue<String> output = new LinkedBlockingQueue<>();

    ClientDriver(InstalledClients clients, ClientLanguage language, Map<String, String> environment)
            throws IOException {
        Map<String, String> all = new HashMap<>(environment);
        all.putIfAbsent("RETRY_FOR", Integer.toString(RETRY_SECONDS));
        this.clients = clients;
        this.process = clients.program(language, NAME, all).start();
        this.input = process.outputWriter(UTF_8);
        Thread.ofPlatform().daemon().start(() -> {
            try {
                process.inputReader(UTF_8).lines().forEach(output::add);
            } finally {
                output.add(END);
            }
        });
    }

    static void saveAll(InstalledClients clients) throws IOException {
        for (var source : Map.of(ClientLanguage.JAVA, "Driver.java.txt", ClientLanguage.PYTHON, "driver.py",
                ClientLanguage.JAVASCRIPT, "driver.mjs").entrySet()) {
            clients.save(source.getKey(), NAME,
                    Files.readString(Path.of("src/test/resources/clients", source.getValue())));
        }
    }

    /** Sends a command without waiting for its result. */
    void send(String... words) throws IOException {
        input.write(String.join(" ", words) + "\n");
        input.flush();
    }

    /** Sends a command, and returns the next result. */
    String run(String... words) throws IOException, InterruptedException {
        send(words);
        return result();
    }

    String result() throws IOException, InterruptedException {
        String line = output.poll(TIMEOUT_SECONDS, TimeUnit.SECONDS);
        if (line == null || line.equals(END)) {
            throw new AssertionError((line == null ? "no result" : END) + "\n" + clients.errors());
        }
        return line;
    }

    @Override
    public void close() {
        process.toHandle().destroyForcibly();
    }
}
