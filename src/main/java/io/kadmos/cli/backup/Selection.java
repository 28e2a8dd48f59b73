package io.kadmos.cli.backup;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.UUID;

import io.kadmos.client.internal.Nodes;
import io.kadmos.client.internal.Request;
import io.kadmos.client.internal.Response;
import io.kadmos.format.Json;

/** The keys that a restore selects: the named ones, or all with a prefix if none is named. */
public record Selection(String prefix, Set<String> keys) {

    private static final int MAX_EXAMPLES = 5;

    /** Whether a key is selected. */
    public boolean includes(String key) {
        return keys.isEmpty() ? key.startsWith(prefix) : keys.contains(key);
    }

    boolean isFull() {
        return prefix.isEmpty() && keys.isEmpty();
    }

    /** A few selected keys that exist in a cluster. */
    List<String> someExistingIn(Nodes nodes) {
        String range = keys.stream().reduce(Selection::commonFolder).orElse(prefix);
        // A listing leaves out the keys that the token may not read.
        if (nodes.send(Request.ofKey("GET", range + UUID.randomUUID()), Response::status) == 403) {
            return someExported(range, nodes);
        }
        return keys.isEmpty()
                ? first(MAX_EXAMPLES, prefix, nodes)
                : keys.stream().sorted().filter(key -> first(1, key, nodes).contains(key)).limit(MAX_EXAMPLES).toList();
    }

    /** A page may be empty although more keys follow. */
    private static List<String> first(int count, String prefix, Nodes nodes) {
        List<String> found = new ArrayList<>();
        Json page = new Json();
        do {
            page = nodes.send(new Request("GET", "/kv/").prefix(prefix).parameter("limit", Integer.toString(count))
                    .parameter("after", page.has("next") ? page.text("next") : null),
                    response -> response.jsonWith("keys"));
            page.list("keys", Json.class).forEach(entry -> found.add(entry.text("key")));
        } while (found.isEmpty() && page.has("next"));
        return found;
    }

    /** A token with only the permission {@code admin} may not list keys, but may export them. */
    private List<String> someExported(String range, Nodes nodes) {
        Request export = new Request("GET", "/cluster/export").parameter("partial", "").parameter("includeCaches", "")
                .parameter("reportConsistency", "").prefix(range).slow();
        return nodes.send(export, response -> {
            List<String> found = new ArrayList<>();
            BackupScan scan = new BackupScan(response.successful().body());
            for (Json line = scan.next(); line != null && found.size() < MAX_EXAMPLES; line = scan.next()) {
                if (line.has("key") && includes(line.text("key"))) {
                    found.add(line.text("key"));
                }
            }
            return found;
        });
    }

    /** The deepest folder that holds two keys or folders; empty if there is none. */
    static String commonFolder(String one, String other) {
        int end = one.lastIndexOf('/');
        while (end >= 0 && !other.regionMatches(0, one, 0, end + 1)) {
            end = one.lastIndexOf('/', end - 1);
        }
        return one.substring(0, end + 1);
    }
}
