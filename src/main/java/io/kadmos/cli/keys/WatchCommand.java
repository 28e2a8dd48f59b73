package io.kadmos.cli.keys;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import io.kadmos.cli.common.CliAction;
import io.kadmos.cli.common.ClientOptions;
import io.kadmos.cli.common.Failure;
import io.kadmos.cli.common.NotEmpty;
import io.kadmos.cli.common.Terminal;
import io.kadmos.client.internal.ChangeStream;
import io.kadmos.client.internal.Request;
import io.kadmos.client.internal.Response;
import io.kadmos.format.Json;

/** {@code kadmos watch}. */
@Command(description = "Print changes of the keys that start with a prefix, until interrupted.", footer = {
        "%nEach line is put, delete or expire, and a key. The stream resumes by itself after a failure.",
        "If it cannot resume without a gap, it prints reset; then list the keys again.",
        "With --initial, the current keys follow each reset. With --retry-for forever, no outage ends it.",
        "%nExamples:", "  kadmos watch users/ --json --values",
        "  kadmos watch config/ --initial --retry-for forever"})
public final class WatchCommand implements CliAction {

    @Parameters(arity = "0..1", paramLabel = "PREFIX", converter = NotEmpty.class,
            description = "Default: all keys.")
    String prefix = "";

    @Option(names = "--values", description = "With --json, include values of up to 64 KiB in Base64.")
    boolean withValues;

    @Option(names = "--initial", description = "Begin with a put for each current key, and then print synced.")
    boolean withCurrentKeys;

    @Mixin
    ClientOptions options = new ClientOptions();

    @Override
    public void run(Terminal terminal) {
        if (withValues && !options.isJson) {
            throw Failure.usage("--values requires --json");
        }
        new ChangeStream(options.connectForReading(terminal), () -> new Request("GET", "/kv/").prefix(prefix)
                .parameter("follow", "").parameter("reset", "").parameter("values", withValues ? "true" : null),
                new Printer(terminal, options.isJson, withCurrentKeys)).follow();
    }

    private record Printer(Terminal terminal, boolean isJson, boolean wantsCurrentKeys)
            implements
                ChangeStream.Listener {

        @Override
        public void opened(Response response) {
            terminal.report("Watching through " + response.url());
        }

        @Override
        public void received(String event, Json change) {
            terminal.print(isJson
                    ? new Json().put("event", event).putAll(change).toString()
                    : event + (change.has("key") ? " " + change.text("key") : ""));
            terminal.flush();
        }
    }
}
