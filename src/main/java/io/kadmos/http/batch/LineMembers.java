package io.kadmos.http.batch;

import java.io.InputStream;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import tools.jackson.core.Base64Variant;
import tools.jackson.core.Base64Variant.PaddingReadBehaviour;
import tools.jackson.core.Base64Variants;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.databind.json.JsonMapper;

import io.kadmos.dht.record.Bytes;
import io.kadmos.problem.Problem;
import io.kadmos.problem.Problem.Kind;
import io.kadmos.service.value.JsonInput;

/**
 * The members of an operation or a condition that the parser has not consumed yet. Serializers write a null for an
 * unused field, so some nulls count as absent. Any other null is rejected, because a condition that a client failed to
 * fill in must not make a write unconditional. Not thread-safe.
 */
final class LineMembers {

    private static final String VALUE = "value";
    private static final String TIME_TO_LIVE = "ttl";
    private static final Set<String> NULLABLE_IN_OPERATIONS = Set.of("get", "put", "delete", VALUE, "text",
            "contentType", "contentEncoding");
    /** As the import reads it: the padding at the end may be missing. */
    private static final Base64Variant BASE64 = Base64Variants.MIME_NO_LINEFEEDS
            .withReadPadding(PaddingReadBehaviour.PADDING_ALLOWED);

    private final Map<String, Object> members = new HashMap<>();

    private LineMembers() {}

    /**
     * Reads a batch line.
     *
     * @throws Problem if it is malformed
     */
    static LineMembers read(JsonMapper json, InputStream line) {
        try (JsonParser parser = json.createParser(line)) {
            if (parser.nextToken() != JsonToken.START_OBJECT) {
                throw bad("a line must be a JSON object");
            }
            LineMembers read = readOperation(parser);
            if (parser.nextToken() != null) {
                throw bad("a line must contain only one JSON object");
            }
            return read;
        } catch (JacksonException e) {
            throw bad(JsonInput.describeInLine(e));
        }
    }

    /**
     * Reads the operation at whose start a parser is.
     *
     * @throws Problem if a member is malformed
     */
    static LineMembers readOperation(JsonParser parser) {
        return readObject(parser, NULLABLE_IN_OPERATIONS);
    }

    /**
     * Reads the condition at whose start a parser is.
     *
     * @throws Problem if a member is malformed or null
     */
    static LineMembers readCondition(JsonParser parser) {
        return readObject(parser, Set.of());
    }

    private static LineMembers readObject(JsonParser parser, Set<String> nullable) {
        LineMembers read = new LineMembers();
        Set<String> seen = new HashSet<>();
        while (parser.nextToken() == JsonToken.PROPERTY_NAME) {
            String name = parser.currentName();
            if (!seen.add(name)) {
                throw bad("\"" + name + "\" must appear only once");
            }
            if (parser.nextToken() != JsonToken.VALUE_NULL || !nullable.contains(name)) {
                read.members.put(name, member(name, parser));
            }
        }
        return read;
    }

    private static Object member(String name, JsonParser parser) {
        JsonToken token = parser.currentToken();
        if (token != JsonToken.VALUE_STRING && !(token == JsonToken.VALUE_NUMBER_INT && name.equals(TIME_TO_LIVE))) {
            throw bad("\"" + name + "\" must be a string" + (token == JsonToken.VALUE_NULL ? ", or be omitted" : ""));
        }
        return name.equals(VALUE) ? decode(parser) : parser.getString();
    }

    private static Bytes decode(JsonParser parser) {
        String text = parser.getString();
        try {
            Bytes value = Bytes.wrap(parser.getBinaryValue(BASE64));
            if (hasLeftoverBits(text)) {
                throw notBase64("it has no padding, and its last character has bits that belong to no byte");
            }
            return value;
        } catch (JacksonException e) {
            throw notBase64(e.getOriginalMessage().contains("Base64Variant")
                    ? "its length or its padding is wrong"
                    : JsonInput.describeInLine(e));
        }
    }

    /** Whether valid Base64 ends as no encoder ends it, and as most short words and numbers do, such as "90". */
    private static boolean hasLeftoverBits(String base64) {
        int inLastGroup = (int) (base64.chars().filter(each -> each > ' ').count() % 4);
        int leftoverBits = inLastGroup * 6 % Byte.SIZE;
        return leftoverBits > 0
                && BASE64.decodeBase64Char(base64.charAt(base64.length() - 1)) % (1 << leftoverBits) != 0;
    }

    private static Problem notBase64(String cause) {
        return bad("\"value\" must be Base64, and plain text belongs in \"text\"; " + cause);
    }

    /** Consumes a string member, if present. */
    Optional<String> text(String name) {
        return Optional.ofNullable((String) members.remove(name));
    }

    /** Consumes the value, if present. */
    Optional<Bytes> value() {
        return Optional.ofNullable((Bytes) members.remove(VALUE));
    }

    /**
     * Checks that all members were consumed.
     *
     * @throws Problem that names the unknown members
     */
    void requireNone() {
        if (!members.isEmpty()) {
            throw bad("unknown fields for this operation: " + names());
        }
    }

    /** The problem of a required field. It names the remaining fields, because one of them may be misspelled. */
    Problem missing(String detail) {
        return bad(members.isEmpty() ? detail : detail + "; its other fields are: " + names());
    }

    private String names() {
        return members.keySet().stream().sorted().collect(Collectors.joining(", "));
    }

    static Problem bad(String detail) {
        return new Problem(Kind.BAD_REQUEST, detail);
    }
}
