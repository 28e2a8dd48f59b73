package io.kadmos.cli.cluster;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

import io.kadmos.cli.common.CliAction;
import io.kadmos.cli.common.ClientOptions;
import io.kadmos.cli.common.Failure;
import io.kadmos.cli.common.Sizes;
import io.kadmos.cli.common.Terminal;
import io.kadmos.client.internal.Request;
import io.kadmos.format.Json;

/** {@code kadmos usage}. */
@Command(description = "Show the keys, the size and the limit of each prefix that has a policy.", footer = {
        "%nThe exit code is 1 if the nodes have different policies, or the node's file is invalid.", "%nExample:",
        "  kadmos usage"})
public final class UsageCommand implements CliAction {

    /** The share at which the alert fires too. */
    private static final double NEARLY_FULL = 0.9;

    @Option(names = "--prefix", paramLabel = "PREFIX", description = "Instead, count the readable keys and bytes in"
            + " each folder below this prefix, which may be empty.")
    @Nullable String countedPrefix;

    @Mixin
    ClientOptions options = new ClientOptions();

    @Override
    public void run(Terminal terminal) {
        if (countedPrefix != null) {
            new FolderSizes(terminal, options.isJson, countedPrefix).run(options.connect(terminal));
            return;
        }
        Json usage = options.connect(terminal).send(new Request("GET", "/cluster/usage"),
                response -> response.jsonWith("prefixes", "differingNodes"));
        List<Json> prefixes = usage.list("prefixes", Json.class);
        if (options.isJson) {
            terminal.print(usage.toString());
        } else if (prefixes.isEmpty()) {
            terminal.print("This node has no policies; store some with: kadmos policy apply FILE");
        } else {
            terminal.printTable(Stream.concat(
                    Stream.of(List.of("PREFIX", "POLICY", "KEYS", "SIZE", "LIMIT", "USED", "NOT EVICTABLE")),
                    prefixes.stream().map(UsageCommand::row)).toList());
        }
        prefixes.stream().filter(each -> each.has("formerCacheBytes"))
                .forEach(each -> terminal.report("Warning: " + size(each, "formerCacheBytes") + " under "
                        + Terminal.escape(each.text("prefix")) + " were written while it was a cache, and will still"
                        + " expire; a write or copy drops the cache's expiry, but not a TTL that the writer chose"));
        quotaWarnings(usage).forEach(warning -> terminal.report("Warning: " + warning));
        if (usage.isTrue("cachesLimitedByDisk")) {
            terminal.report("Warning: the disk limits the caches: within the last day, entries were evicted for lack of"
                    + " space before cache-size was reached; add disk space or lower cache-size");
        }
        if (usage.isTrue("cacheReserveReached")) {
            terminal.report("Warning: a disk has no space left for caches; run kadmos status");
        }
        if (!problems(usage).isEmpty()) {
            throw new Failure(String.join("; ", problems(usage)));
        }
    }

    static List<String> quotaWarnings(Json usage) {
        return usage.list("prefixes", Json.class).stream()
                .filter(each -> each.isTrue("refusing") || (each.list("policy", String.class).contains("quota")
                        && each.number("bytes") > NEARLY_FULL * (double) each.number("limit")))
                .map(each -> "the quota of " + Terminal.escape(each.text("prefix"))
                        + (each.isTrue("refusing") ? " has refused a write within ten minutes" : " is nearly full")
                        + ": it uses " + size(each, "bytes") + " of " + size(each, "limit")
                        + ". Delete keys, or raise the quota.")
                .toList();
    }

    static List<String> problems(Json usage) {
        List<String> problems = new ArrayList<>();
        List<String> differing = usage.list("differingNodes", String.class);
        if (!differing.isEmpty()) {
            problems.add("eviction is paused and writes may escape a policy, because these nodes have other policies"
                    + " than the node that responded: " + String.join(", ", differing));
        }
        if (usage.has("fileError")) {
            problems.add("the node's policies file is invalid, so it uses the previous version and cannot restart: "
                    + usage.text("fileError"));
        }
        return problems;
    }

    private static List<String> row(Json prefix) {
        boolean hasShare = prefix.has("bytes") && prefix.number("limit") > 0;
        return List.of(Terminal.escape(prefix.text("prefix")), String.join(",", prefix.list("policy", String.class)),
                prefix.has("keys") ? Long.toString(prefix.number("keys")) : "counting", size(prefix, "bytes"),
                size(prefix, "limit"), hasShare ? 100 * prefix.number("bytes") / prefix.number("limit") + "%" : "-",
                size(prefix, "unevictableBytes"));
    }

    private static String size(Json prefix, String member) {
        return prefix.has(member) ? Sizes.format(prefix.number(member)) : "-";
    }
}
