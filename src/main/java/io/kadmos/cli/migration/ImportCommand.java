package io.kadmos.cli.migration;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import io.kadmos.cli.common.CliAction;
import io.kadmos.cli.common.ClientOptions;
import io.kadmos.cli.common.Failure;
import io.kadmos.cli.common.Terminal;
import io.kadmos.cli.migration.ImportPass.Mode;
import io.kadmos.cli.migration.ImportPass.Totals;
import io.kadmos.client.internal.ClientFailure;
import io.kadmos.dht.text.Counts;
import io.kadmos.format.Json;

/** {@code kadmos import}. Unlike a restore, it writes under the caller's permissions and the policies. */
@Command(description = "Import keys from etcd, from Consul, or from batch lines that put.", footer = {
        "%nThe whole file is checked before any key is written. After an interruption, repeat the command.",
        "%nExample:", "  etcdctl get --prefix /app/ -w json > keys.json && kadmos import keys.json --strip-prefix /"})
public final class ImportCommand implements CliAction {

    @Parameters(paramLabel = "FILE",
            description = "The output of \"etcdctl get -w json\" or \"consul kv export\", or batch lines.")
    Path path = Path.of("");

    @Option(names = "--skip", description = "Import the other keys if some cannot be stored.")
    boolean skips;

    @Option(names = "--overwrite", description = "Replace existing values that differ.")
    boolean overwrites;

    @Mixin
    ImportKeys keys = new ImportKeys();

    @Option(names = "--dry-run", description = "Only check the file against the cluster.")
    boolean isDryRun;

    @Mixin
    ClientOptions options = new ClientOptions();

    @Override
    public void run(Terminal terminal) {
        keys.checkOptions();
        if (!Files.isRegularFile(path)) {
            throw new Failure(path + " must be an existing regular file, because it is read several times");
        }
        ImportFile file = new ImportFile(path, overwrites, keys.format);
        ImportRequests requests = new ImportRequests(options.connect(terminal));
        verify(file, terminal);
        if (!skips && !isDryRun) {
            var _ = pass(Mode.CHECKING, file, requests, terminal);
        }
        Totals totals = pass(isDryRun ? Mode.CHECKING : Mode.IMPORTING, file, requests, terminal);
        if (totals.withOtherExpiry() > 0) {
            terminal.warn(Counts.of(totals.withOtherExpiry(), "key expires", "keys expire") + " without a TTL in the"
                    + " file, or not at all despite one, because the value already existed or a policy applies");
        }
        terminal.print(options.isJson
                ? new Json().put("imported", totals.imported()).put("unchanged", totals.unchanged())
                        .put("skipped", totals.skipped()).put("dryRun", isDryRun).toString()
                : (isDryRun ? "Would import " : "Imported ") + Counts.of(totals.imported(), "key") + "; "
                        + totals.unchanged() + " already had their value; skipped " + totals.skipped());
    }

    private void verify(ImportFile file, Terminal terminal) {
        try {
            keys.verify(file, share -> terminal.progress(share, "reading")).forEach(terminal::warn);
        } catch (IOException e) {
            throw Failure.cannot("import " + path + ", and nothing was written", e);
        }
    }

    private Totals pass(Mode mode, ImportFile file, ImportRequests requests, Terminal terminal) {
        String state = mode == Mode.CHECKING ? "nothing was written" : "the import is incomplete, and can be repeated";
        Totals totals;
        try {
            ImportForecast forecast = isDryRun ? new ImportForecast(requests.nodes(), terminal) : null;
            totals = new ImportPass(requests, terminal, mode, overwrites, forecast).run(file, keys);
        } catch (IOException e) {
            throw Failure.cannot("read " + path + "; " + state, e);
        } catch (ClientFailure failure) {
            throw new Failure(state + ": " + failure.reason());
        }
        if (totals.skipped() > 0 && !skips) {
            throw new Failure(
                    state + ": " + Counts.of(totals.skipped(), "key") + " cannot be stored; --skip leaves them out");
        }
        return totals;
    }
}
