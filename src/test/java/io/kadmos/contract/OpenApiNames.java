package io.kadmos.contract;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/**
 * The routes of the OpenAPI document with their parameters, statuses, headers, media types and JSON members.
 * {@code OpenApiIT} checks that a node behaves as the document says.
 */
final class OpenApiNames {

    private static final String PROBLEM = "application/problem+json";

    private final JsonNode document;
    private final List<String> names = new ArrayList<>();

    private OpenApiNames(JsonNode document) {
        this.document = document;
    }

    static List<String> collect(JsonNode document) {
        OpenApiNames collector = new OpenApiNames(document);
        document.required("paths").properties().forEach(path -> path.getValue().properties().stream()
                .filter(method -> method.getValue().has("responses"))
                .forEach(method -> collector.operation(method.getKey().toUpperCase(Locale.ROOT) + " " + path.getKey(),
                        path.getValue(), method.getValue())));
        return collector.names;
    }

    private void operation(String route, JsonNode path, JsonNode operation) {
        names.add("route " + route);
        Stream.of(path, operation).flatMap(each -> each.path("parameters").valueStream())
                .map(each -> SchemaNames.resolve(document, each)).forEach(parameter -> {
                    String kind = parameter.required("in").asString().equals("header") ? "request-header" : "parameter";
                    String name = kind + " " + route + " " + parameter.required("name").asString();
                    names.add(name);
                    SchemaNames.ofSchema(document, parameter.path("schema")).forEach(value -> names.add(name + value));
                });
        content(route + " request", SchemaNames.resolve(document, operation.path("requestBody")));
        operation.get("responses").properties().forEach(status -> {
            names.add("status " + route + " " + status.getKey());
            JsonNode response = SchemaNames.resolve(document, status.getValue());
            response.path("headers").propertyNames()
                    .forEach(header -> names.add("response-header " + route + " " + header));
            content(route + " response", response);
        });
    }

    private void content(String message, JsonNode holder) {
        holder.path("content").properties().forEach(media -> {
            boolean isProblem = media.getKey().equals(PROBLEM);
            if (!isProblem) {
                names.add("media-type " + message + " " + media.getKey());
            }
            SchemaNames.ofSchema(document, media.getValue().path("schema"))
                    .forEach(member -> names.add("json " + (isProblem ? "problem" : message) + " " + member));
        });
    }
}
