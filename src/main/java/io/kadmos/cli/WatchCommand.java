package io.kadmos.cli;

import java.io.BufferedReader;
import java.io.EOFException;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import io.kadmos.format.Json;

/** {@code kadmos watch}. Reads server-sent events, and resumes at the last event ID on any node. */
@Command(description = "Print changes of the keys that start with a prefix, until interrupted.", footer = {
        "%nEach line is put, delete or expire, and a key. The stream resumes by itself after a failure.",
        "If it cannot resume without a gap, it prints reset; then list the keys again.", "%nExample:",
        "  kadmos watch users/ --json --values"})
final class WatchCommand implements Action {

    @Parameters(arity = "0..1", paramLabel = "PREFIX", description = "Default: all keys.")
    String prefix = "";

    @Option(names = "--values", description = "With --json, include values of up to 64 KiB in Base64.")
    boolean withValues;

    @Mixin
    ClientOptions options = new ClientOptions();

    private @Nullable String lastId;

    @Override
    public void run(Terminal terminal) {
        if (withValues && !options.isJson) {
            throw Failure.usage("--values requires --json");
        }
        Nodes nodes = options.connect(terminal);
        nodes.<Boolean>resume(() -> new Request("GET", "/kv/").prefix(prefix).parameter("follow", "")
                .parameter("reset", "").parameter("values", withValues ? "true" : null).slow()
                .header("Last-Event-ID", lastId), response -> {
                    throw new EOFException(follow(response, nodes, terminal));
                });
    }

    /** Prints the changes until the stream ends, and returns why it has ended. */
    private String follow(Response response, Nodes nodes, Terminal terminal) throws IOException {
        BufferedReader lines = response.lines("text/event-stream");
        nodes.progressed();
        terminal.report("Watching through " + response.url());
        Map<String, String> fields = new HashMap<>();
        String reason = "the node ended the stream";
        for (String line = lines.readLine(); line != null; line = lines.readLine()) {
            String[] field = line.split(": ?", 2);
            if (line.isEmpty()) {
                dispatch(fields, response, terminal);
                fields.clear();
            } else if (line.startsWith(": ")) {
                reason = field[1];
            } else if (field.length == 2) {
                fields.put(field[0], field[1]);
            }
        }
        return reason;
    }

    private void dispatch(Map<String, String> fields, Response response, Terminal terminal) {
        String event = fields.get("event");
        String data = fields.get("data");
        if (event != null && data != null) {
            Json change = response.parse(data);
            terminal.print(options.isJson
                    ? new Json().put("event", event).putAll(change).toString()
                    : event + (change.has("key") ? " " + change.text("key") : ""));
            terminal.flush();
        }
        lastId = fields.getOrDefault("id", lastId);
    }
}
