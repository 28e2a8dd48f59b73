package io.kadmos.cli.sync;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

import io.kadmos.cli.common.Arguments;
import io.kadmos.cli.common.CliAction;
import io.kadmos.cli.common.ClientOptions;
import io.kadmos.cli.common.Failure;
import io.kadmos.cli.common.Terminal;
import io.kadmos.cli.sync.SyncSide.Change;
import io.kadmos.cli.sync.SyncSide.State;
import io.kadmos.client.internal.Nodes;

/** {@code kadmos sync}. */
@Command(description = "Make a prefix or directory equal to another one, and write only what differs.", footer = {
        "%nAll changes of a prefix take effect at once. Locks, folder markers and .git are left out.", "%nExamples:",
        "  kadmos sync config kv:app/ --delete --dry-run",
        "  kadmos sync kv:app/ /etc/app --follow -- systemctl reload app"})
public final class SyncCommand implements CliAction {

    private static final String SCHEME = "kv:";
    private static final Pattern NEVER_SYNCED = Pattern
            .compile("(?:^|/)(?:(?i:\\.git)|" + DirectoryWriter.TEMPORARY_NAME + ")(?:/|\\z)");

    @Parameters(index = "0", paramLabel = "SOURCE", description = "A directory, or kv:PREFIX/.")
    String source = "";

    @Parameters(index = "1", paramLabel = "DESTINATION", description = "The same. At least one must be a prefix.")
    String destination = "";

    @Parameters(index = "2..*", paramLabel = "COMMAND",
            description = "With --follow and after --, a program to run at the start and after each change.")
    List<String> program = new ArrayList<>();

    @Mixin
    SyncOptions syncOptions = new SyncOptions();

    @Option(names = "--exit-code", description = "Exit with 4 if there was a difference.")
    boolean reportsDifference;

    @Option(names = "--follow", description = "Keep a directory current until interrupted, also after an outage.")
    boolean follows;

    @Option(names = "--mode", paramLabel = "OCTAL", description = "The permissions of new files. Default: 600.")
    @Nullable String mode;

    @Option(names = "--copy-links", description = "Follow the symbolic links that stay inside the source directory.")
    boolean copiesLinks;

    @Option(names = "--allow-ignored", description = "Also copy the files that git ignores, instead of refusing them.")
    boolean allowsIgnored;

    @Mixin
    ClientOptions options = new ClientOptions();

    @Spec
    CommandSpec command = CommandSpec.create();

    @Override
    public void run(Terminal terminal) {
        requireValidSides();
        requireValidOptions();
        Nodes nodes = follows ? options.connectUntilInterrupted(terminal) : options.connect(terminal);
        SyncSide from = side(source, nodes, terminal);
        SyncSide to = side(destination, nodes, terminal);
        Synchronizer synchronizer = new Synchronizer(to, syncOptions, terminal, options.isJson);
        if (follows) {
            new FollowLoop(nodes, prefix(source), program, terminal)
                    .run(() -> read(from), (wanted, afterWriting) -> sync(wanted, to, synchronizer, afterWriting));
        } else if (sync(read(from), to, synchronizer, () -> {}) && reportsDifference) {
            throw Failure.silent(Failure.CONDITION_FAILED);
        }
    }

    private static State read(SyncSide side) {
        try {
            return side.readSource();
        } catch (IOException e) {
            throw Synchronizer.failure(e);
        }
    }

    /** Returns whether there was a difference. */
    private boolean sync(State wanted, SyncSide to, Synchronizer synchronizer, Runnable afterWriting) {
        try {
            if (wanted.items().isEmpty()) {
                throw new Failure(Failure.NOT_FOUND, "nothing was changed: the source " + source + " is empty"
                        + (syncOptions.excluded.isEmpty() ? "" : " after --exclude")
                        + (follows ? ", so the files stay" : ", but must have something to copy"));
            }
            State present = to.readDestination();
            List<Change> changes = synchronizer.plan(wanted, present);
            boolean writes = !changes.isEmpty() && !syncOptions.isDryRun;
            if (writes) {
                synchronizer.apply(changes);
                afterWriting.run();
            }
            if (writes || !follows) {
                synchronizer.show(changes, wanted, present);
            }
            if (writes) {
                synchronizer.verify(wanted);
            }
            return !changes.isEmpty();
        } catch (IOException e) {
            throw Synchronizer.failure(e);
        }
    }

    private void requireValidSides() {
        if (!isPrefix(source) && !isPrefix(destination)) {
            throw Failure.usage("SOURCE or DESTINATION must be a prefix, such as kv:app/");
        }
        for (String side : List.of(source, destination)) {
            if (isPrefix(side)) {
                var _ = prefix(side);
            } else if (side.matches("(?s)(?![A-Za-z]:[/\\\\])[^/]*:.*")) {
                throw Failure.usage("\"" + side + "\" must be a prefix such as kv:app/, or a directory without a colon"
                        + " before its first slash. Name a cluster with --url, and a local directory with ./ in front");
            } else if (side.isBlank() || Arguments.path(side).toAbsolutePath().normalize().getParent() == null) {
                throw Failure.usage("a directory must be neither empty nor the root of the file system");
            }
        }
        if (isPrefix(source) && isPrefix(destination)
                && (source.startsWith(destination) || destination.startsWith(source))) {
            throw Failure.usage("the two prefixes must not overlap");
        }
    }

    private void requireValidOptions() {
        List<String> arguments = command.commandLine().getParseResult().originalArgs();
        int afterDashes = arguments.contains("--") ? arguments.size() - 1 - arguments.indexOf("--") : 0;
        // Otherwise an unset variable would turn the name of the program into the directory.
        if (follows ? program.size() != afterDashes : !program.isEmpty()) {
            throw Failure.usage("there must be one SOURCE and one DESTINATION. A COMMAND requires --follow, and only"
                    + " the COMMAND must follow the argument --");
        }
        if ((follows || mode != null) && isPrefix(destination)) {
            throw Failure.usage("with --follow or --mode, DESTINATION must be a directory");
        }
        if ((copiesLinks || allowsIgnored) && isPrefix(source)) {
            throw Failure.usage("with --copy-links or --allow-ignored, SOURCE must be a directory");
        }
        if (follows && (syncOptions.isDryRun || reportsDifference)) {
            throw Failure.usage("--follow must not be combined with --dry-run or --exit-code");
        }
        if (mode != null && !mode.matches("0?[4-7][0-7]{2}")) {
            throw Failure.usage("--mode must be three octal digits that let the owner read, such as 644, not \"" + mode
                    + "\"");
        }
    }

    private static boolean isPrefix(String side) {
        return side.startsWith(SCHEME);
    }

    private static String prefix(String side) {
        return SyncOptions.checkedPrefix(side.substring(SCHEME.length()));
    }

    private SyncSide side(String text, Nodes nodes, Terminal terminal) {
        Predicate<String> isExcluded = syncOptions.exclusion().or(NEVER_SYNCED.asPredicate());
        return isPrefix(text)
                ? new PrefixSide(nodes, prefix(text), isExcluded, syncOptions, terminal)
                : new DirectorySide(Path.of(text), isExcluded,
                        new DirectorySide.Options(syncOptions.deletes, copiesLinks, allowsIgnored),
                        new FilePermissions(Integer.parseInt(mode == null ? "600" : mode, 8), terminal), terminal);
    }
}
