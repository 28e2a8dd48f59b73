package io.kadmos.model;

import static io.kadmos.model.Violation.require;

import java.net.http.HttpHeaders;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import io.kadmos.model.PolicyFile.Mode;
import io.kadmos.model.Request.Kind;

/** Checks that reads, listings and exports show what the model has, and only what their token may read. */
record ReadRules(Exchange exchange) {

    private static final int MAX_LISTED_VALUE = 64 << 10;
    private static final Pattern HREF = Pattern.compile("<D:href>/(?:kv|dav)/([^<]*)</D:href>");

    void check() {
        Request request = exchange.request;
        String key = request.key();
        if (request.kind() == Kind.GET || request.kind() == Kind.HEAD) {
            boolean isFolder = key.endsWith("/") || (request.kind() == Kind.HEAD && exchange.wasAbsent(key));
            if (!(request.isDav() && isFolder)) {
                checkValue(key, exchange.status(),
                        request.kind() == Kind.GET && exchange.hasSucceeded() ? exchange.response.join().body() : null);
                checkLabel(key);
            }
        } else if (request.kind() == Kind.LIST && exchange.hasSucceeded()) {
            checkListing(key, JsonMapper.shared().readTree(exchange.response.join().body()).path("keys").valueStream()
                    .map(entry -> entry.path("key").asString()).collect(Collectors.toSet()), _ -> true);
        } else if (request.kind() == Kind.VALUES && exchange.hasSucceeded()) {
            checkListedValues(JsonMapper.shared().readTree(exchange.response.join().body()).path("keys"));
        } else if (request.kind() == Kind.SNAPSHOT && exchange.hasSucceeded()) {
            checkSnapshot(JsonMapper.shared().readTree(exchange.response.join().body()).path("keys"));
        } else if (request.kind() == Kind.PROPFIND && exchange.status() == 207 && key.endsWith("/")) {
            checkListing(key, HREF.matcher(exchange.response.join().body()).results().map(href -> href.group(1))
                    .filter(name -> !name.endsWith("/")).collect(Collectors.toSet()),
                    name -> name.length() > key.length() && name.indexOf('/', key.length()) < 0);
        }
    }

    private void checkLabel(String key) {
        if (exchange.status() == 200) {
            HttpHeaders headers = exchange.response.join().headers();
            Label label = new Label(headers.firstValue("Content-Type").orElse(""),
                    headers.firstValue("Content-Encoding").orElse(""));
            require(exchange.valuesOf(key).anyMatch(value -> label
                    .equals(value.origin().isLock() ? new Label(value.type(), value.encoding()) : value.label())),
                    "a read returns the content type and encoding of its value", label + " in " + exchange);
        }
    }

    /** The content is null if the response does not have it as text. */
    void checkValue(String key, int status, String content) {
        require(switch (status) {
            case 200 -> mayRead(key) && exchange.valuesOf(key)
                    .anyMatch(value -> content == null || value.content().equals(content));
            case 404 -> exchange.wasAbsent(key);
            case 401, 403 -> !mustRead(key);
            case 413 -> exchange.valuesOf(key).anyMatch(value -> value.content().length() > Generator.SMALL);
            // Exception: a lost chunk gives an error.
            default -> exchange.hasMetFault || !mustRead(key)
                    || exchange.valuesOf(key).anyMatch(value -> value.origin().isLost());
        }, "an acknowledged value is readable", key + " in " + exchange);
    }

    private void checkListedValues(JsonNode entries) {
        checkListing(exchange.request.key(),
                entries.valueStream().map(entry -> entry.path("key").asString()).collect(Collectors.toSet()),
                _ -> true);
        for (JsonNode entry : entries) {
            require(exchange.valuesOf(entry.path("key").asString())
                    .filter(value -> value.version().equals(entry.path("etag").asString()))
                    .anyMatch(value -> entry.has("value")
                            ? value.content().equals(decode(entry.path("value")))
                            : entry.has("valueOmitted")
                                    && (exchange.hasMetFault || value.content().length() > MAX_LISTED_VALUE)),
                    "a listed value belongs to its ETag", entry.path("key") + " in " + exchange);
        }
    }

    /** Exception: a snapshot omits what has expired but was not removed yet. */
    private void checkSnapshot(JsonNode entries) {
        checkListedValues(entries);
        Map<String, String> versions = entries.valueStream()
                .collect(Collectors.toMap(entry -> entry.path("key").asString(),
                        entry -> entry.path("etag").asString()));
        require(exchange.states.stream().map(state -> Exchange.inside(state, exchange.request.key()))
                .anyMatch(state -> state.keySet().containsAll(versions.keySet()) && state.entrySet().stream()
                        .allMatch(each -> versions.containsKey(each.getKey())
                                ? versions.get(each.getKey()).equals(each.getValue().version())
                                : !mustRead(each.getKey()) || each.getValue().expiresAt() != null)),
                "a snapshot has the keys of one moment", exchange);
        require(entries.valueStream()
                .allMatch(entry -> entry.has("value") || entry.path("bytes").asInt() > MAX_LISTED_VALUE),
                "a snapshot has all its small values", exchange);
    }

    private void checkListing(String prefix, Set<String> listed, Predicate<String> isInScope) {
        listed.forEach(key -> require(mayRead(key) && exchange.valuesOf(key).findAny().isPresent(),
                "a listing has only keys that exist and may be read", key + " in " + exchange));
        require(exchange.request.kind() == Kind.PROPFIND || mayRead(prefix) || exchange.tokens.stream()
                .flatMap(file -> file.others().stream())
                .anyMatch(each -> each.prefix().startsWith(prefix) && mayRead(each.prefix())),
                "a range without a readable key is refused", exchange);
        String before = exchange.request.before();
        Predicate<String> isBelowBound = key -> before == null || key.compareTo(before) < 0;
        require(listed.stream().allMatch(isBelowBound), "a listing ends before its bound", exchange);
        Exchange.inside(exchange.atStart(), prefix).keySet().stream().filter(isInScope.and(isBelowBound))
                .filter(key -> !exchange.wasAbsent(key) && exchange.tokens.getFirst().allow(token(), "read", key))
                .forEach(key -> require(listed.contains(key), "a listing is complete", key + " in " + exchange));
    }

    /** Checks a successful export, and returns its values. */
    static Map<String, Value> exported(Exchange exchange) {
        Map<String, Value> values = new HashMap<>();
        List<JsonNode> lines = exchange.response.join().body().lines().map(JsonMapper.shared()::readTree).toList();
        for (int i = 0; i < lines.size(); i++) {
            JsonNode line = lines.get(i);
            StringBuilder content = new StringBuilder(decode(line.path("value")));
            while (i + 1 < lines.size() && lines.get(i + 1).has("chunk")) {
                content.append(decode(lines.get(++i).path("chunk")));
            }
            if (line.has("key") && !lines.get(i + 1).has("aborted")) {
                String key = line.path("key").asString();
                values.put(key, exchange.valuesOf(key)
                        .filter(value -> line.path("etag").asString().contains(value.version())
                                && value.content().contentEquals(content))
                        .findFirst().orElseThrow(() -> new Violation("a backup has only stored values", key)));
            }
        }
        // Exception: a backup omits what a cache may evict, and a partial one what has lost a chunk.
        Exchange.inside(exchange.atStart(), exchange.request.key()).keySet()
                .forEach(key -> require(values.containsKey(key) || exchange.wasAbsent(key) || exchange.isStopped()
                        || exchange.valuesOf(key).anyMatch(value -> value.origin().isLost()
                                || (value.origin().isCached() && exchange.policies.stream()
                                        .anyMatch(file -> file.of(key).type() == Mode.CACHE))),
                        "a backup is complete", key));
        checkConsistency(exchange, values, lines.getLast().path("consistent").asBoolean());
        return values;
    }

    /** Exception: a backup omits what a cache may evict, and what has expired but was not removed yet. */
    private static void checkConsistency(Exchange exchange, Map<String, Value> values, boolean isConsistent) {
        require(!isConsistent || exchange.states.stream().map(state -> Exchange.inside(state, exchange.request.key()))
                .anyMatch(state -> state.keySet().containsAll(values.keySet()) && state.entrySet().stream()
                        .allMatch(each -> values.containsKey(each.getKey())
                                ? values.get(each.getKey()).version().equals(each.getValue().version())
                                : each.getValue().origin().isCached() || each.getValue().expiresAt() != null)),
                "a consistent backup has the keys of one moment", exchange);
        require(isConsistent || exchange.hasMetFault || exchange.isInterleaved
                || exchange.atStart().values().stream().anyMatch(value -> value.origin().isLost()),
                "an undisturbed backup is consistent", exchange);
    }

    private static String decode(JsonNode base64) {
        return new String(Base64.getDecoder().decode(base64.asString("")), StandardCharsets.ISO_8859_1);
    }

    private boolean mayRead(String key) {
        return exchange.tokens.stream().anyMatch(file -> file.allow(token(), "read", key));
    }

    private boolean mustRead(String key) {
        return exchange.tokens.stream().allMatch(file -> file.allow(token(), "read", key));
    }

    private String token() {
        return exchange.request.options().token();
    }
}
