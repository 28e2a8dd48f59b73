package io.kadmos.model;

import java.net.http.HttpRequest;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import tools.jackson.databind.json.JsonMapper;

import io.kadmos.model.Request.Kind;

/**
 * Turns a request of the model into HTTP.
 *
 * @param run makes the idempotency keys of this run differ from those of earlier runs on the same node
 * @param backup the latest export
 * @param tokenSuffix see {@link ModelNode#tokenSuffix}
 */
record Wire(Exchange exchange, String run, String backup, String tokenSuffix) {

    private static final String PROPERTIES = "<propertyupdate xmlns='DAV:'><set><prop><c xmlns='x'>1</c></prop></set>"
            + "</propertyupdate>";

    String target() {
        Request request = exchange.request;
        List<String> query = new ArrayList<>(switch (request.kind()) {
            case ADD -> List.of("add=1");
            case APPEND -> List.of("append");
            case TOUCH -> List.of("touch");
            case LIST -> List.of("prefix=" + request.key(), "limit=1000");
            case VALUES -> List.of("prefix=" + request.key(), "limit=1000", "values=true");
            case SNAPSHOT -> List.of("prefix=" + request.key(), "consistency=snapshot", "values");
            case KEEP -> List.of("ttl=keep");
            case MISSPELT -> List.of("ifMatch=" + exchange.versionFor(request));
            case LEASE -> List.of("lease");
            case WAIT -> List.of("lock", "lease", "wait=150ms");
            case RENEW -> List.of("renew=" + exchange.lease);
            case RELEASE -> List.of("unlock=" + exchange.lease);
            case EXPORT -> List.of("prefix=" + request.key(), "partial", "reportConsistency");
            case IMPORT -> List.of("existing=" + (request.keepsExisting() ? "keep" : "replace"), "keysOnly");
            default -> List.<String>of();
        });
        if (request.before() != null) {
            query.add("before=" + request.before());
        }
        if (request.options().ttl() != null) {
            query.add("ttl=" + request.options().ttl().toSeconds());
        }
        return switch (request.kind()) {
            case TRANSACTION -> "/txn";
            case EXPORT -> "/cluster/export";
            case IMPORT -> "/cluster/import";
            case LIST, VALUES, SNAPSHOT, BATCH, OVERSIZED -> "/kv/";
            default -> request.route() + request.key();
        } + (query.isEmpty() ? "" : "?" + String.join("&", query));
    }

    HttpRequest.Builder request() {
        Request request = exchange.request;
        HttpRequest.Builder http = HttpRequest.newBuilder()
                .method(method(request.kind()), HttpRequest.BodyPublishers.ofString(body(request)))
                .header("Authorization", "Bearer " + Tokens.textOf(request.options().token(), tokenSuffix));
        Map<String, String> headers = conditions(request, "If-Match", "If-None-Match", "Idempotency-Key");
        headers.keySet().removeIf(name -> request.kind() == Kind.TRANSACTION && name.startsWith("If-"));
        if (request.body() != null && request.kind() != Kind.PATCH) {
            headers.putAll(label(request, "Content-Type", "Content-Encoding"));
        }
        headers.forEach(http::header);
        return switch (request.kind()) {
            case COPY, MOVE -> http.header("Destination", request.route() + request.destination()).header("Overwrite",
                    request.keepsExisting() ? "F" : "T");
            case PATCH -> http.header("Content-Type", "application/merge-patch+json");
            case BATCH, OVERSIZED -> http.header("Content-Type", "application/x-ndjson");
            case PROPFIND -> http.header("Depth", "1");
            case PUT -> request.isDav() ? http.header("X-OC-Mtime", "86400") : http;
            default -> http;
        };
    }

    static String method(Kind kind) {
        return switch (kind) {
            case LIST, VALUES, SNAPSHOT, EXPORT -> "GET";
            case KEEP, MISSPELT -> "PUT";
            case LEASE -> "LOCK";
            case ADD, APPEND, TOUCH, BATCH, IMPORT, RENEW, RELEASE, TRANSACTION, WAIT, OVERSIZED -> "POST";
            default -> kind.name();
        };
    }

    private Map<String, String> conditions(Request request, String ifMatch, String ifNoneMatch, String retry) {
        Map<String, String> fields = new LinkedHashMap<>();
        switch (request.options().condition()) {
            case ABSENT -> fields.put(ifNoneMatch, "*");
            case CURRENT, STALE -> fields.put(ifMatch, exchange.versionFor(request));
            case NONE -> {}
        }
        if (request.options().idempotencyKey() != null) {
            fields.put(retry, run + "-" + request.options().idempotencyKey());
        }
        return fields;
    }

    private static Map<String, String> label(Request request, String type, String encoding) {
        Label label = request.body().label();
        return label.encoding().isEmpty()
                ? Map.of(type, label.type())
                : Map.of(type, label.type(), encoding, label.encoding());
    }

    private String body(Request request) {
        return switch (request.kind()) {
            case BATCH -> request.lines().stream()
                    .map(line -> line(line, conditions(line, "ifMatch", "ifNoneMatch", "idempotencyKey")))
                    .map(JsonMapper.shared()::writeValueAsString).collect(Collectors.joining("\n"));
            case TRANSACTION -> transaction(request.lines());
            case OVERSIZED -> ("{\"delete\":\"" + request.key() + "\"}\n").repeat(1001);
            case IMPORT -> backup;
            case PROPPATCH -> PROPERTIES;
            default -> request.body() == null ? "" : request.body().whole();
        };
    }

    private String transaction(List<Request> lines) {
        List<Map<String, String>> comparisons = new ArrayList<>();
        if (exchange.request.isGuarded()) {
            comparisons.add(Map.of("key", exchange.request.key(), "lease", exchange.lease));
        }
        for (Request line : lines) {
            Map<String, String> fields = conditions(line, "ifMatch", "ifNoneMatch", "idempotencyKey");
            if (!fields.isEmpty()) {
                fields.put("key", line.key());
                comparisons.add(fields);
            }
        }
        return JsonMapper.shared().writeValueAsString(Map.of("if", comparisons, "then",
                lines.stream().map(line -> line(line, new LinkedHashMap<>())).toList()));
    }

    private static Map<String, String> line(Request line, Map<String, String> fields) {
        fields.put(method(line.kind()).toLowerCase(Locale.ROOT), line.key());
        if (line.body() != null) {
            fields.put("text", line.body().whole());
            fields.putAll(label(line, "contentType", "contentEncoding"));
        }
        if (line.kind() == Kind.KEEP || line.options().ttl() != null) {
            fields.put("ttl", line.kind() == Kind.KEEP ? "keep" : line.options().ttl().toSeconds() + "s");
        }
        return fields;
    }
}
