package io.kadmos.cli.sync;

import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

import io.kadmos.cli.common.CliAction;
import io.kadmos.cli.common.ClientOptions;
import io.kadmos.cli.common.Sizes;
import io.kadmos.cli.common.Terminal;

/** {@code kadmos history}. */
@Command(description = "List the earlier values of a key or prefix under a history policy, oldest first.", footer = {
        "%nRead one with kadmos get and its history key, or put it back with kadmos revert.", "%nExamples:",
        "  kadmos history tofu/prod/state", "  kadmos history app/"})
public final class HistoryCommand implements CliAction {

    private static final DateTimeFormatter TIME = new DateTimeFormatterBuilder().appendInstant(3)
            .toFormatter(Locale.ROOT);

    @Parameters(paramLabel = "KEY", description = "A key, which may have been deleted, or a prefix that ends with /.")
    String key = "";

    @Mixin
    ClientOptions options = new ClientOptions();

    static String text(Instant time) {
        return TIME.format(time);
    }

    @Override
    public void run(Terminal terminal) {
        HistoryFolder history = HistoryFolder.of(options.connect(terminal), key);
        List<ArchivedCopy> copies = new ArrayList<>();
        history.forEach(copies::add);
        if (history.isOfPrefix() && !history.probeCoversLongKeys()) {
            terminal.warn("the copies of long keys may be missing; list a shorter prefix, or the key itself");
        }
        if (copies.isEmpty()) {
            terminal.report(history.isOfPrefix()
                    ? "The keys have no earlier values."
                    : "The key has no earlier values. To list those of a prefix, end it with a slash.");
        } else if (options.isJson) {
            copies.forEach(copy -> terminal.print(copy.entry().put("version", copy.version())
                    .put("writtenAt", text(copy.writtenAt())).put("replacedAt", text(history.replacedAt(copy)))
                    .put("originalKey", history.keyOf(copy)).toString()));
        } else {
            List<List<String>> rows = new ArrayList<>();
            rows.add(List.of("VERSION", "WRITTEN", "SIZE", history.isOfPrefix() ? "KEY" : "HISTORY KEY", "REPLACED"));
            copies.forEach(copy -> rows.add(List.of(copy.version(), text(copy.writtenAt()),
                    Sizes.format(copy.entry().number("bytes")),
                    Terminal.escape(history.isOfPrefix() ? history.keyOf(copy) : copy.entry().text("key")),
                    text(history.replacedAt(copy)))));
            terminal.printTable(rows);
        }
    }
}
