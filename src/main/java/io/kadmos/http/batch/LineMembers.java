package io.kadmos.http.batch;

import java.io.InputStream;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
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
 * The members of a batch line that the parser has not consumed yet. A null is rejected, because a condition that a
 * client failed to fill in must not make a write unconditional. Not thread-safe.
 */
final class LineMembers {

    private static final String VALUE = "value";
    private static final String TIME_TO_LIVE = "ttl";
    /** As the import reads it: the padding at the end may be missing. */
    private static final Base64Variant BASE64 = Base64Variants.MIME_NO_LINEFEEDS
            .withReadPadding(PaddingReadBehaviour.PADDING_ALLOWED);

    private final Map<String, Object> members = new HashMap<>();

    private LineMembers() {}

    /** Reads a line. The value is decoded as it is read, and is never a text. @throws Problem if it is malformed */
    static LineMembers read(JsonMapper json, InputStream line) {
        try (JsonParser parser = json.createParser(line)) {
            if (parser.nextToken() != JsonToken.START_OBJECT) {
                throw bad("a line must be a JSON object");
            }
            LineMembers read = readObject(parser);
            if (parser.nextToken() != null) {
                throw bad("a line must contain only one JSON object");
            }
            return read;
        } catch (JacksonException e) {
            throw bad(JsonInput.describeInLine(e));
        }
    }

    /** Reads the object at whose start a parser is. @throws Problem if a member is malformed */
    static LineMembers readObject(JsonParser parser) {
        LineMembers read = new LineMembers();
        while (parser.nextToken() == JsonToken.PROPERTY_NAME) {
            String name = parser.currentName();
            if (read.members.put(name, member(name, parser)) != null) {
                throw bad("\"" + name + "\" must appear only once");
            }
        }
        return read;
    }

    private static Object member(String name, JsonParser parser) {
        JsonToken token = parser.nextToken();
        if (token != JsonToken.VALUE_STRING && !(token == JsonToken.VALUE_NUMBER_INT && name.equals(TIME_TO_LIVE))) {
            throw bad("\"" + name + "\" must be a string");
        }
        if (!name.equals(VALUE)) {
            return parser.getString();
        }
        try {
            return Bytes.wrap(parser.getBinaryValue(BASE64));
        } catch (JacksonException e) {
            throw bad("\"value\" must be Base64, and plain text belongs in \"text\"; " + JsonInput.describeInLine(e));
        }
    }

    /** Consumes a string member, if present. */
    Optional<String> text(String name) {
        return Optional.ofNullable((String) members.remove(name));
    }

    /** Consumes the value, if present. */
    Optional<Bytes> value() {
        return Optional.ofNullable((Bytes) members.remove(VALUE));
    }

    /** Checks that all members were consumed. @throws Problem that names the unknown members */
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
