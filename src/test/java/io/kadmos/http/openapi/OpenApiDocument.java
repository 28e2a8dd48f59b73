package io.kadmos.http.openapi;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.springframework.core.io.ClassPathResource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** The operations of {@code openapi.json}, including those whose methods are in its extension. Thread-safe. */
public final class OpenApiDocument {

    static final JsonNode ROOT = read();

    private static final String MORE = "x-additionalOperations";
    private static final Map<Operation, Pattern> PATHS = paths();

    private OpenApiDocument() {}

    /** An API operation: a lower-case method and a path. */
    public record Operation(String method, String path) {

        /** Whether OpenAPI 3.1 has the method, so that generators see the operation. */
        boolean isStandard() {
            return ROOT.get("paths").get(path).has(method);
        }

        JsonNode definition() {
            JsonNode item = ROOT.get("paths").get(path);
            return isStandard() ? item.get(method) : item.get(MORE).get(method.toUpperCase(Locale.ROOT));
        }

        List<JsonNode> parameters() {
            return definition().path("parameters").valueStream().map(OpenApiDocument::resolve).toList();
        }

        /** A missing node if the operation does not list the status. */
        public JsonNode response(int status) {
            return resolve(definition().get("responses").path(Integer.toString(status)));
        }

        @Override
        public String toString() {
            return method + " " + path;
        }
    }

    public static Stream<Operation> operations() {
        return PATHS.keySet().stream();
    }

    /** The operation of a request; empty if the document does not describe it. */
    public static Optional<Operation> find(String method, String rawPath) {
        return PATHS.entrySet().stream().filter(each -> each.getKey().method().equalsIgnoreCase(method))
                .filter(each -> each.getValue().matcher(rawPath).matches()).map(Map.Entry::getKey).findFirst();
    }

    static JsonNode resolve(JsonNode node) {
        return node.has("$ref") ? ROOT.requiredAt(node.get("$ref").asString().substring(1)) : node;
    }

    private static Map<Operation, Pattern> paths() {
        Map<Operation, Pattern> paths = new LinkedHashMap<>();
        ROOT.get("paths").forEachEntry((path, item) -> {
            Pattern pattern = Pattern.compile(path.replace("{key}", ".+").replaceAll("\\{\\w+}", "[^/]+"));
            Stream.concat(item.propertyStream(), item.path(MORE).propertyStream())
                    .filter(each -> each.getValue().has("responses"))
                    .forEach(each -> paths.put(new Operation(each.getKey().toLowerCase(Locale.ROOT), path), pattern));
        });
        return paths;
    }

    private static JsonNode read() {
        try (InputStream text = new ClassPathResource("openapi.json").getInputStream()) {
            return JsonMapper.shared().readTree(text);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
