package io.kadmos.cli.cluster;

import java.util.Locale;
import java.util.LongSummaryStatistics;
import org.jspecify.annotations.Nullable;

import io.kadmos.cli.common.Sizes;
import io.kadmos.cli.common.Terminal;
import io.kadmos.client.internal.KeyListing;
import io.kadmos.client.internal.Nodes;
import io.kadmos.dht.text.Counts;
import io.kadmos.format.Json;

/** Adds up a listing by folder. The keys of a folder are adjacent, so this needs constant memory. */
final class FolderSizes {

    private final Terminal terminal;
    private final boolean isJson;
    private final Sum total;
    private @Nullable Sum folder;

    private record Sum(String prefix, LongSummaryStatistics sizes) {}

    FolderSizes(Terminal terminal, boolean isJson, String prefix) {
        this.terminal = terminal;
        this.isJson = isJson;
        this.total = new Sum(prefix, new LongSummaryStatistics());
    }

    /** Prints a line for each folder directly below the prefix, and then one for the whole prefix. */
    void run(Nodes nodes) {
        KeyListing.forEach(nodes, total.prefix, entry -> add(entry.text("key"), entry.number("bytes")));
        print(folder);
        print(total);
    }

    private void add(String key, long bytes) {
        total.sizes.accept(bytes);
        int slash = key.indexOf('/', total.prefix.length());
        if (slash >= 0) {
            if (folder == null || !key.startsWith(folder.prefix)) {
                print(folder);
                folder = new Sum(key.substring(0, slash + 1), new LongSummaryStatistics());
            }
            folder.sizes.accept(bytes);
        }
    }

    private void print(@Nullable Sum sum) {
        if (sum != null) {
            terminal.print(isJson
                    ? new Json().put("prefix", sum.prefix).put("keys", sum.sizes.getCount())
                            .put("bytes", sum.sizes.getSum()).toString()
                    : String.format(Locale.ROOT, "%15s %10s  %s", Counts.of(sum.sizes.getCount(), "key"),
                            Sizes.format(sum.sizes.getSum()), sum.equals(total) ? "(total)" : sum.prefix));
        }
    }
}
