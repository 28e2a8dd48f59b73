package io.kadmos.cli.backup;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import io.kadmos.cli.access.AccessRequests;
import io.kadmos.cli.common.CliAction;
import io.kadmos.cli.common.ClientOptions;
import io.kadmos.cli.common.Failure;
import io.kadmos.cli.common.NotEmpty;
import io.kadmos.cli.common.ObservedStream;
import io.kadmos.cli.common.StandardInput;
import io.kadmos.cli.common.Terminal;
import io.kadmos.client.internal.Nodes;
import io.kadmos.client.internal.Request;
import io.kadmos.dht.text.Counts;
import io.kadmos.format.Json;

/** {@code kadmos restore}. */
@Command(description = "Import the keys of a backup. Overwrites keys only with consent, and deletes none.", footer = {
        "%nThe whole file is verified before any key is written. If a node fails, the import continues",
        "on the next one, and each key is still written only once.", "%nExamples:",
        "  kadmos restore backup.ndjson.gz", "  gpg --decrypt backup.gpg | kadmos restore -"})
public final class RestoreCommand implements CliAction {

    @Parameters(paramLabel = "FILE", description = "The backup, plain or compressed with gzip. With -, it"
            + " is read from standard input, and a pipe is first copied to the temporary directory.")
    Path file = Path.of("");

    @Option(names = "--prefix", paramLabel = "PREFIX", converter = NotEmpty.class,
            description = "Import only the keys with this prefix.")
    String prefix = "";

    @Option(names = "--key", paramLabel = "KEY", converter = NotEmpty.class,
            description = "Import only this key. May be repeated.")
    List<String> keys = new ArrayList<>();

    @Option(names = "--keep-existing", description = "Leave keys that exist unchanged.")
    boolean keepsExisting;

    @Option(names = "--allow-partial", description = "Import the backup even if it lacks corrupt keys.")
    boolean allowsPartial;

    @Option(names = "--allow-inconsistent", description = "Import the backup even if it is not a snapshot of one"
            + " moment.")
    boolean allowsInconsistent;

    @Option(names = {"-y", "--yes"}, description = "Overwrite keys that exist, without asking.")
    boolean isConfirmed;

    @Option(names = "--dry-run", description = "Only verify the file. This needs no cluster.")
    boolean isDryRun;

    @Mixin
    AccessRestore access = new AccessRestore();

    @Mixin
    ClientOptions options = new ClientOptions();

    @Override
    public void run(Terminal terminal) {
        access.checkOptions();
        if (!prefix.isEmpty() && !keys.isEmpty()) {
            throw Failure.usage("--prefix and --key must not be combined");
        }
        if (readsInput() && (options.consumesInput(terminal) || StandardInput.isClosed(terminal))) {
            throw Failure.usage("with -, standard input must be open, and must not also hold a credential");
        }
        Nodes nodes = isDryRun ? null : options.connect(terminal);
        try (StandardInput input = StandardInput.withoutLimit(terminal)) {
            if (readsInput()) {
                Request.Body body = input.read();
                run(new Content(body.open()::get, body.length()), nodes, terminal);
            } else if (Files.isRegularFile(file)) {
                run(new Content(() -> Files.newInputStream(file), Files.size(file)), nodes, terminal);
            } else {
                throw new Failure(file + " must be an existing regular file, because it is read twice; for a pipe,"
                        + " use - and standard input");
            }
        } catch (IOException e) {
            throw Failure.cannot("read " + name(), e);
        }
    }

    private boolean readsInput() {
        return file.toString().equals("-");
    }

    private Selection selection() {
        return new Selection(prefix, Set.copyOf(keys));
    }

    private String name() {
        return readsInput() ? "standard input" : file.toString();
    }

    private void run(Content content, @Nullable Nodes nodes, Terminal terminal) {
        BackupScan backup;
        RestoreCheck check;
        try (InputStream in = content.open("verifying", terminal)) {
            backup = new BackupScan(in);
            check = verify(backup, nodes, terminal);
        } catch (IOException e) {
            throw Failure.cannot("restore " + name() + ", and nothing was written", e);
        }
        if (nodes != null) {
            restore(content, backup, check, nodes, terminal);
        } else {
            access.preview(backup.access(), selection(), terminal);
            terminal.print(options.isJson
                    ? new Json().put("keys", check.selectedKeys()).put("consistent", backup.consistency().orElse(null))
                            .toString()
                    : "Verified a backup with " + Counts.of(check.selectedKeys(), "key")
                            + (prefix.isEmpty() ? "" : " under the prefix")
                            + "; nothing was written");
        }
    }

    private void restore(Content content, BackupScan backup, RestoreCheck check, Nodes nodes, Terminal terminal) {
        // The backup of a prefix may not name that prefix. Only a full backup has policies, which concern all keys.
        boolean isFolder = selection().isFull() && !backup.access().has("policies");
        List<String> present = (isFolder ? new Selection(check.folder(), Set.of()) : selection()).someExistingIn(nodes);
        String existing = consent(present, terminal);
        AccessRequests cluster = new AccessRequests(nodes);
        access.beforeKeys(backup.access(), selection(), present.isEmpty(), cluster, terminal);
        Json result;
        try (Restore restore = new Restore(() -> content.open("restoring", terminal), selection(), existing)) {
            result = restore.run(nodes, check.selectedKeys(), terminal);
        } catch (IOException e) {
            throw Failure.cannot("close " + name(), e);
        }
        terminal.print(options.isJson
                ? result.put("consistent", backup.consistency().orElse(null)).toString()
                : "Restored " + Counts.of(result.number("imported"), "key") + "; skipped " + Counts
                        .of(result.number("skipped"), keepsExisting ? "existing or expired key" : "expired key"));
        access.afterKeys(cluster, terminal);
    }

    /**
     * Returns the parameter {@code existing} of the import. Without it, a node overwrites no key that was missed here.
     *
     * @throws Failure if keys are present, and the user has not said what becomes of them
     */
    private @Nullable String consent(List<String> present, Terminal terminal) {
        if (keepsExisting) {
            return "keep";
        }
        if (!isConfirmed && present.isEmpty()) {
            return null;
        }
        String finding = "keys exist where the backup would be restored, such as " + String.join(", ", present);
        if (!isConfirmed && (readsInput() || !terminal.isInteractive())) {
            throw Failure.usage("nothing was changed, because " + finding + "; add --yes to overwrite them, or"
                    + " --keep-existing to restore only the absent keys");
        }
        if (!isConfirmed) {
            terminal.report("Some " + finding + ". To leave them unchanged, add --keep-existing.");
            terminal.confirm("Overwrite existing keys" + (prefix.isEmpty() ? "" : " under " + prefix) + "?", false);
        }
        return "replace";
    }

    private RestoreCheck verify(BackupScan backup, @Nullable Nodes nodes, Terminal terminal) throws IOException {
        RestoreCheck check = new RestoreCheck(backup);
        check.read(selection(),
                key -> terminal.warn("the backup has the lock " + key + " without a TTL; if its holder has"
                        + " released it since, delete that key after the restore"));
        if (!check.missingKeys().isEmpty()) {
            throw new Failure(Failure.NOT_FOUND,
                    "nothing was written, because the backup lacks " + String.join(", ", check.missingKeys()));
        }
        if (check.selectedKeys() == 0 && !prefix.isEmpty()) {
            terminal.warn("the backup has no key that starts with \"" + prefix + "\"");
        }
        String omissions = backup.omissions();
        if (omissions != null && !allowsPartial) {
            throw new IOException("the backup is incomplete: it lacks " + omissions + "; add --allow-partial");
        }
        if (omissions != null) {
            terminal.report("Warning: the backup lacks " + omissions);
        }
        if (!backup.consistency().orElse(true) && !allowsInconsistent) {
            throw new Failure(Failure.INCONSISTENT, "nothing was written, because the backup is not consistent, so it"
                    + " can hold a part of a transaction; use another backup, or add --allow-inconsistent");
        }
        if (nodes != null) {
            check.tryLimits(nodes);
        }
        terminal.report(backup.consistency().map(isConsistent -> isConsistent
                ? "The backup is consistent: it is a snapshot of one moment."
                : "Warning: the backup is not consistent, so it can hold a part of a transaction.")
                .orElse("The backup does not say whether it is consistent, so it may hold a part of a transaction."));
        return check;
    }

    /** The bytes of a backup, which can be read several times. */
    private record Content(Restore.Source source, long size) {

        InputStream open(String activity, Terminal terminal) throws IOException {
            long[] position = {0};
            return new ObservedStream(source.open(), (_, _, length) -> {
                position[0] += length;
                terminal.progress(position[0] / (double) size, activity);
            });
        }
    }
}
