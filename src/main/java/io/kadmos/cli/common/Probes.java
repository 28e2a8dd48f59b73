package io.kadmos.cli.common;

import java.io.IOException;
import java.util.Optional;

import io.kadmos.client.internal.Nodes;
import io.kadmos.client.internal.Request;
import io.kadmos.client.internal.Response;
import io.kadmos.format.Json;

/** Requests that find out about a key or a prefix without reading any value. */
public final class Probes {

    private Probes() {}

    /** Reads the headers of a key, which may be absent. Unlike HEAD, this gets the details of an error. */
    public static <T> T headers(Nodes nodes, String key, Nodes.Handler<T> reader) {
        return nodes.send(withoutValue(key), response -> reader.handle(withHeaders(response)));
    }

    /** Whether the token may read every key with a prefix. A listing silently omits the others. */
    public static boolean isReadable(Nodes nodes, String prefix) {
        return whoami(nodes)
                .map(who -> who.text("authentication").equals("none") || who.list("rules", Json.class).stream()
                        .anyMatch(rule -> prefix.startsWith(rule.text("prefix"))
                                && rule.list("allow", String.class).contains("read")))
                .orElseGet(() -> nodes.send(withoutValue(prefix.endsWith(".") ? prefix + "-" : prefix),
                        response -> response.status() != 403 && withHeaders(response) != null));
    }

    /** What the node knows about this client; empty if a proxy that publishes only {@code /kv} responds itself. */
    public static Optional<Json> whoami(Nodes nodes) {
        return nodes.send(new Request("GET", "/auth/whoami").quick(), response -> {
            boolean isJson = String.valueOf(response.header("Content-Type")).startsWith("application/json");
            return Response.isTemporary(response.status()) || (response.status() == 200 && isJson)
                    ? Optional.of(response.json()).filter(who -> who.has("rules"))
                    : Optional.empty();
        });
    }

    private static Request withoutValue(String key) {
        return Request.ofKey("GET", key).header("If-None-Match", "*");
    }

    private static Response withHeaders(Response response) throws IOException {
        return response.status() == 304 || response.isAbsent() ? response : response.successful();
    }
}
