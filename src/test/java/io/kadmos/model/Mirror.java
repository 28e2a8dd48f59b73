package io.kadmos.model;

import static io.kadmos.model.Violation.require;

import java.io.UncheckedIOException;
import java.net.http.HttpResponse;
import java.util.HashMap;
import java.util.Iterator;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** A client that copies all keys with {@code follow&initial}, and is connected only while it catches up. */
final class Mirror {

    private final Map<String, String> versions = new TreeMap<>();
    private String lastId = "";
    private boolean isSynced;

    /** Reconnects, and applies events until the result is closed. Returns null if the token may read no key. */
    Stream<String> connect(ModelNode node, String token) {
        HttpResponse<Stream<String>> response = node.lines("/kv/?follow&initial&lastEventId=" + lastId, token);
        if (response.statusCode() != 200) {
            response.body().close();
            require(response.statusCode() == 401 || response.statusCode() == 403, "a mirror can connect", response);
            return null;
        }
        return response.body();
    }

    /** Applies the events of a connection until it is closed. */
    void read(Iterator<String> lines) {
        Map<String, String> fields = new HashMap<>();
        try {
            lines.forEachRemaining(line -> {
                if (line.isEmpty()) {
                    apply(fields);
                    fields.clear();
                } else {
                    fields.put(line.substring(0, line.indexOf(':')), line.substring(line.indexOf(':') + 2));
                }
            });
        } catch (UncheckedIOException _) { // the run has closed the connection
            fields.clear();
        }
    }

    private synchronized void apply(Map<String, String> fields) {
        JsonNode data = JsonMapper.shared().readTree(fields.getOrDefault("data", "{}"));
        switch (fields.getOrDefault("event", "")) {
            case "put" -> versions.put(data.path("key").asString(), data.path("etag").asString());
            case "delete", "expire" -> versions.remove(data.path("key").asString());
            case "synced" -> isSynced = true;
            case "reset" -> {
                versions.clear();
                isSynced = false;
            }
            default -> {}
        }
        lastId = fields.getOrDefault("id", lastId);
    }

    synchronized boolean equalsReadable(Map<String, Value> keys, Predicate<String> mayRead) {
        return isSynced && versions.equals(keys.entrySet().stream().filter(each -> mayRead.test(each.getKey()))
                .collect(Collectors.toMap(Map.Entry::getKey, each -> each.getValue().version())));
    }
}
