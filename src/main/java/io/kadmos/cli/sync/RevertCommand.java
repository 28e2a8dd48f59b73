package io.kadmos.cli.sync;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import io.kadmos.cli.common.CliAction;
import io.kadmos.cli.common.ClientOptions;
import io.kadmos.cli.common.Failure;
import io.kadmos.cli.common.Probes;
import io.kadmos.cli.common.Terminal;
import io.kadmos.cli.sync.SyncSide.Change;
import io.kadmos.cli.sync.SyncSide.State;
import io.kadmos.client.internal.Lease;
import io.kadmos.client.internal.Nodes;
import io.kadmos.client.internal.Request;
import io.kadmos.dht.text.Counts;
import io.kadmos.format.Durations;
import io.kadmos.format.Json;
import io.kadmos.format.Timestamps;

/** {@code kadmos revert}. */
@Command(description = "Put earlier values of a key or prefix back. The present values join the history.", footer = {
        "%nExamples:", "  kadmos revert tofu/prod/state 01a2f3c4d5e60000a1b2c3d4e5f60718",
        "  kadmos revert --prefix app/ --to 15m"})
public final class RevertCommand implements CliAction {

    @Parameters(index = "0", arity = "0..1", paramLabel = "KEY", description = "The key, which may have been deleted.")
    @Nullable String key;

    @Parameters(index = "1", arity = "0..1", paramLabel = "VERSION", description = "A version from kadmos history.")
    @Nullable String version;

    @Option(names = "--prefix", paramLabel = "PREFIX",
            description = "Instead, revert all keys with this prefix, after a preview and a confirmation.")
    @Nullable String prefix;

    @Option(names = "--to", paramLabel = "TIME",
            description = "With --prefix, a timestamp such as 2027-01-15T09:00:00Z, or an age such as 15m.")
    @Nullable String time;

    @Option(names = "--yes", description = "With --prefix, do not ask for confirmation.")
    boolean isConfirmed;

    @Mixin
    SyncOptions syncOptions = new SyncOptions();

    @Mixin
    ClientOptions options = new ClientOptions();

    @Override
    public void run(Terminal terminal) {
        boolean hasPrefixOptions = prefix != null || time != null || syncOptions.deletes || syncOptions.isDryRun
                || syncOptions.isInBatches || !syncOptions.excluded.isEmpty();
        if (key != null && version != null && !hasPrefixOptions) {
            revertKey(key, version, terminal);
        } else if (key == null && prefix != null && time != null) {
            try {
                revertPrefix(SyncOptions.checkedPrefix(prefix), parseTime(time), terminal);
            } catch (IOException e) {
                throw Synchronizer.failure(e);
            }
        } else {
            throw Failure.usage("the command must have either KEY and VERSION, or --prefix and --to. The options"
                    + " --delete, --dry-run, --exclude and --no-atomic require --prefix");
        }
    }

    private void revertKey(String name, String wanted, Terminal terminal) {
        Nodes nodes = options.connect(terminal);
        HistoryFolder history = HistoryFolder.of(nodes, name);
        ArchivedCopy archived = history.copies().stream().filter(each -> history.keyOf(each.folder()).equals(name))
                .filter(each -> each.version().equals(wanted.replace("\"", ""))
                        || ("/" + each.entry().text("key")).endsWith("/" + wanted))
                .findFirst().orElseThrow(() -> new Failure(Failure.NOT_FOUND,
                        "the history of this key has no version " + wanted + "; see kadmos history"));
        if (nodes.send(Request.ofKey("HEAD", name), response -> Lease.isLock(response.header("Content-Type")))) {
            throw new Failure(Failure.CONDITION_FAILED, name + " is a lock, which must be released first");
        }
        Json result = nodes.send(Request.ofKey("COPY", archived.entry().text("key")).idempotent().slow()
                .header("Destination", Request.ofKey("PUT", name).target()),
                response -> new Json().put("key", name)
                        .put("etag", response.confirmedBy("Kadmos-Version").header("Kadmos-Version")));
        terminal.print(options.isJson
                ? result.toString()
                : "Reverted " + name + " to the value written at " + VersionTimes.textOf(archived.version()));
    }

    /** The time as a function of the present. A bare number or a time without a zone would be ambiguous. */
    private static UnaryOperator<Instant> parseTime(String text) {
        Duration age = Durations.parse(text).filter(_ -> !text.matches("[0-9]+")).orElse(null);
        if (age != null) {
            return now -> now.minus(age);
        }
        Instant timestamp = Timestamps.parse(text).orElseThrow(() -> Failure.usage("--to must be an age with a unit,"
                + " such as 15m, or a timestamp with a zone, such as 2027-01-15T09:00:00Z, not \"" + text + "\""));
        return _ -> timestamp;
    }

    private void revertPrefix(String folder, UnaryOperator<Instant> when, Terminal terminal) throws IOException {
        Nodes nodes = options.connect(terminal);
        HistoryFolder history = HistoryFolder.of(nodes, folder);
        if (!history.isOfPrefix() || !Probes.isReadable(nodes, folder) || !history.probeCoversLongKeys()) {
            throw new Failure("the token must be allowed to read all of " + folder + ", and the prefix must be short"
                    + " enough for the names of its copies");
        }
        PrefixSide side = new PrefixSide(nodes, folder, syncOptions.exclusion(), syncOptions, terminal);
        State present = side.readDestination();
        Instant now = side.now();
        Instant target = when.apply(now);
        requireKept(target, now, history.keep());
        PastState reconstruction = PastState.of(history, present, target, syncOptions.exclusion());
        State past = reconstruction.state();
        if (target.isAfter(now) && target.isAfter(reconstruction.timeOfPresent())) { // a node's clock may be ahead
            throw Failure.usage("--to must not be in the future; it is now " + VersionTimes.text(now));
        }
        reconstruction.gaps().forEach(gap -> terminal.warn(gap.warning()));
        if (present.items().isEmpty() && past.items().isEmpty() && past.untouchable().isEmpty()) {
            throw new Failure(Failure.NOT_FOUND, "nothing was changed: " + folder + " must have keys now or at "
                    + VersionTimes.text(target) + ", but its history shows none");
        }
        Synchronizer synchronizer = new Synchronizer(side, syncOptions, terminal, options.isJson);
        List<Change> changes = synchronizer.plan(past, present);
        // One transaction reads all copies before its first write.
        side.checkBeforeDividing(changes, () -> reconstruction.requireSpaceFor(changes));
        showUnknown(past, folder, synchronizer, terminal);
        synchronizer.show(changes, past, present);
        if (!changes.isEmpty() && !syncOptions.isDryRun) {
            terminal.confirm("Revert " + folder + " to " + VersionTimes.text(target) + "?", isConfirmed);
            synchronizer.apply(changes);
            synchronizer.verify(past);
            boolean hasAdded = changes.stream().anyMatch(change -> change.present() == null);
            terminal.report("Reverted " + Counts.of(changes.size(), "key")
                    + ". To undo that, revert" + (hasAdded ? " with --delete" : "") + " to "
                    + VersionTimes.text(reconstruction.timeOfPresent()));
        }
        if (!past.untouchable().isEmpty()) {
            throw new Failure(Failure.CONDITION_FAILED,
                    "the keys whose past is unknown are not reverted: " + past.untouchable().size());
        }
        if (reconstruction.gaps().stream().anyMatch(RecordedHistory.Gap::isCertain)) {
            throw new Failure(Failure.CONDITION_FAILED,
                    "keys of that time may be missing, because the history is incomplete");
        }
    }

    private static void showUnknown(State past, String folder, Synchronizer synchronizer, Terminal terminal) {
        Map<String, List<String>> doubts = new TreeMap<>();
        past.untouchable().forEach((name, doubt) -> {
            synchronizer.print("unknown", name);
            doubts.computeIfAbsent(doubt, _ -> new ArrayList<>()).add(folder + name);
        });
        doubts.forEach((doubt, names) -> terminal.warn("these keys stay as they are, because their past is unknown ("
                + doubt + "): " + Synchronizer.some(names)));
    }

    private static void requireKept(Instant target, Instant now, @Nullable Duration keep) {
        if (keep == null) {
            throw new Failure("the response has no header Kadmos-History-Limits; a proxy must pass it on");
        }
        if (target.isBefore(now.minus(keep))) {
            throw new Failure("nothing was changed: --to must not be before " + VersionTimes.text(now.minus(keep))
                    + ", because older copies have expired (keep)");
        }
    }
}
