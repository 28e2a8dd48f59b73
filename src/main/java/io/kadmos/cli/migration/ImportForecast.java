package io.kadmos.cli.migration;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;

import io.kadmos.cli.common.Terminal;
import io.kadmos.client.internal.Nodes;
import io.kadmos.client.internal.Request;
import io.kadmos.format.Json;

/** Finds out for a dry run of an import what only a real write would show: the effects of policies and duplicates. */
final class ImportForecast {

    private static final int MAX_REMEMBERED_KEYS = 100_000;

    private final Terminal terminal;
    private final List<Json> policies;
    private final Set<UUID> keyHashes = new HashSet<>();
    private final Set<String> warnings = new HashSet<>();

    ImportForecast(Nodes nodes, Terminal terminal) {
        this.terminal = terminal;
        policies = nodes.send(new Request("GET", "/cluster/usage"), response -> {
            if (response.status() == 403 || response.status() == 404) { // a proxy may lack the route
                terminal.warn("the dry run cannot tell whether a policy will expire or refuse keys, because reading the"
                        + " policies needs the monitor permission");
                return List.of();
            }
            return response.jsonWith("prefixes").list("prefixes", Json.class);
        });
    }

    /** Warns of what may stop the write of a key, and returns whether the key would expire. */
    boolean simulate(ImportEntry entry, boolean replaces) {
        if (keyHashes.size() < MAX_REMEMBERED_KEYS
                && !keyHashes.add(UUID.nameUUIDFromBytes(Request.utf8(entry.key())))) {
            warnOnce("the file has keys twice; without --overwrite, a second value that differs cannot be stored");
        }
        Json policy = policies.stream().filter(each -> entry.key().startsWith(each.text("prefix"))).findFirst()
                .orElseGet(Json::new);
        List<String> options = policy.list("policy", String.class);
        if (replaces && options.contains("write-once")) {
            warnOnce(policy.text("prefix")
                    + " is write-once, so --overwrite replaces only keys that the policy excepts");
        }
        policy.put("bytes", policy.number("bytes") + (replaces ? 0 : entry.value().length));
        if (options.contains("quota") && policy.number("bytes") > policy.number("limit")) {
            warnOnce("the import would exceed the quota of " + policy.text("prefix") + ", and then stop");
        }
        return entry.attributes().has("ttl") || options.contains("default-ttl") || options.contains("cache");
    }

    private void warnOnce(String warning) {
        if (warnings.add(warning)) {
            terminal.warn(warning);
        }
    }
}
