package io.kadmos.http.openapi;

import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import io.kadmos.http.openapi.OpenApiDocument.Operation;

/**
 * Validates one response against the OpenAPI document, as strictly as a generated Go client decodes it. Unlike in JSON
 * Schema, an undeclared field is an error, and an integer has 32 bits unless its format is int64.
 */
public final class OpenApiValidator {

    private static final String PROBLEM = "application/problem+json";
    private static final JsonNode PROBLEM_SCHEMA = OpenApiDocument.ROOT.requiredAt("/components/schemas/Problem");

    private final List<String> violations = new ArrayList<>();

    private OpenApiValidator() {}

    /** Returns the response, or fails if the document describes its request and a different response. */
    public static <T> HttpResponse<T> validate(HttpResponse<T> response) {
        OpenApiDocument.find(response.request().method(), response.uri().getRawPath()).ifPresent(operation -> {
            List<String> violations = violations(operation, response.statusCode(),
                    response.headers().firstValue("Content-Type").orElse(""), response.body());
            if (!violations.isEmpty()) {
                throw new AssertionError("openapi.json must describe the response " + response + ": " + violations);
            }
        });
        return response;
    }

    /** The differences from the document. A body is read only if it is a string or an array of bytes. */
    static List<String> violations(Operation operation, int status, String contentType, @Nullable Object body) {
        OpenApiValidator validator = new OpenApiValidator();
        JsonNode described = operation.response(status);
        JsonNode content = described.path("content");
        String type = contentType.split(";", 2)[0];
        // Any operation may return a problem. Maven gets a 404 as plain JSON.
        boolean isProblem = (status >= 400 && type.equals(PROBLEM))
                || (status == 404 && type.equals("application/json"));
        if (described.isMissingNode() && !isProblem) {
            return List.of("the status is undeclared");
        }
        if (operation.method().equals("head") || content.has("*/*")) {
            return List.of();
        }
        if (isProblem && (described.isMissingNode() || content.has(PROBLEM))) {
            validator.checkBody(body, PROBLEM_SCHEMA);
        } else if (!type.isEmpty() && !content.has(type)) {
            return List.of("the media type " + type + " is undeclared");
        } else if (type.equals("application/json")) {
            validator.checkBody(body, content.get(type).get("schema"));
        }
        return validator.violations;
    }

    private void checkBody(@Nullable Object body, JsonNode schema) {
        if (body instanceof byte[] bytes) {
            checkBody(new String(bytes, StandardCharsets.UTF_8), schema);
        } else if (body instanceof String text) {
            check(JsonMapper.shared().readTree(text), schema, "$");
        }
    }

    private void check(JsonNode value, JsonNode reference, String path) {
        JsonNode schema = OpenApiDocument.resolve(reference);
        JsonNode types = schema.required("type");
        if ((types.isArray() ? types.valueStream() : Stream.of(types))
                .noneMatch(type -> hasType(value, type.asString(), schema.path("format").asString("")))) {
            violations.add(path + " must have the type " + types + ", but is " + value);
        } else if (value.isObject() && schema.has("properties")) {
            checkFields(value, schema, path);
        } else if (value.isArray()) {
            value.forEach(each -> check(each, schema.required("items"), path + "[]"));
        } else if (value.isString() && !allows(schema, value)) {
            violations.add(path + " has the undeclared value " + value);
        }
    }

    private void checkFields(JsonNode value, JsonNode schema, String path) {
        schema.path("required").valueStream().map(JsonNode::asString).filter(name -> !value.has(name))
                .forEach(name -> violations.add(path + "." + name + " is missing"));
        value.forEachEntry((name, field) -> {
            if (schema.get("properties").has(name)) {
                check(field, schema.get("properties").get(name), path + "." + name);
            } else {
                violations.add(path + "." + name + " is undeclared");
            }
        });
    }

    private static boolean allows(JsonNode schema, JsonNode text) {
        return (!schema.has("enum") || schema.get("enum").values().contains(text))
                && (!schema.has("pattern") || text.asString().matches(schema.get("pattern").asString()));
    }

    private static boolean hasType(JsonNode value, String type, String format) {
        return switch (type) {
            case "object" -> value.isObject();
            case "array" -> value.isArray();
            case "string" -> value.isString();
            case "boolean" -> value.isBoolean();
            case "null" -> value.isNull();
            case "number" -> value.isNumber();
            case "integer" -> value.isInt() || (value.isLong() && format.equals("int64"));
            default -> throw new AssertionError("not a type of JSON Schema: " + type);
        };
    }
}
