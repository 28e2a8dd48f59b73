package io.kadmos.service.value;

import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.core.Base64Variant;
import tools.jackson.core.Base64Variant.PaddingReadBehaviour;
import tools.jackson.core.Base64Variants;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;

import io.kadmos.problem.Problem;
import io.kadmos.problem.Problem.Kind;

/**
 * The members of an operation or a condition that the parser has not consumed yet. Serializers write a null for an
 * unused field, so some nulls count as absent. Any other null is rejected, because a condition that a client failed to
 * fill in must not make a write unconditional. Not thread-safe.
 */
public final class LineMembers {

    private static final String PLAIN_TEXT = "text/plain;charset=utf-8";
    private static final String VALUE = "value";
    private static final String TIME_TO_LIVE = "ttl";
    private static final Set<String> NULLABLE_IN_OPERATIONS = Set.of("get", "put", "delete", VALUE, "text",
            "contentType", "contentEncoding");
    private static final List<String> OF_STEPS = List.of("get", "put", "delete", VALUE, "text", "contentType",
            "contentEncoding", TIME_TO_LIVE);
    private static final List<String> OF_LINES = Stream
            .concat(OF_STEPS.stream(), Stream.of("ifMatch", "ifNoneMatch", "idempotencyKey")).toList();
    private static final List<String> OF_CONDITIONS = List.of("key", "ifMatch", "ifNoneMatch", "lease");
    /** The padding at the end may be missing. */
    private static final Base64Variant BASE64 = Base64Variants.MIME_NO_LINEFEEDS
            .withReadPadding(PaddingReadBehaviour.PADDING_ALLOWED);

    private final Map<String, Object> members = new HashMap<>();
    private boolean isText;

    private LineMembers() {}

    /**
     * Reads the batch line at whose start a parser is.
     *
     * @throws Problem if a member is malformed
     */
    public static LineMembers readOperation(JsonParser parser) {
        return readObject(parser, OF_LINES, List.of());
    }

    /**
     * Reads the operation of a transaction at whose start a parser is. It may have misplaced conditions and an
     * idempotency key, so that the caller can say where they belong.
     *
     * @throws Problem if a member is malformed
     */
    public static LineMembers readStep(JsonParser parser) {
        return readObject(parser, OF_STEPS, List.of("ifMatch", "ifNoneMatch", "lease", "idempotencyKey"));
    }

    /**
     * Reads the condition at whose start a parser is.
     *
     * @throws Problem if a member is malformed or null
     */
    public static LineMembers readCondition(JsonParser parser) {
        return readObject(parser, OF_CONDITIONS, List.of());
    }

    private static LineMembers readObject(JsonParser parser, List<String> allowed, List<String> misplaced) {
        LineMembers read = new LineMembers();
        Set<String> seen = new HashSet<>();
        while (parser.nextToken() == JsonToken.PROPERTY_NAME) {
            String name = parser.currentName();
            if (!allowed.contains(name) && !misplaced.contains(name)) {
                throw bad("unknown field \"" + name + "\"; a field must be one of: " + String.join(", ", allowed));
            }
            if (!seen.add(name)) {
                throw bad("\"" + name + "\" must appear only once");
            }
            if (parser.nextToken() != JsonToken.VALUE_NULL || !NULLABLE_IN_OPERATIONS.contains(name)) {
                read.members.put(name, member(name, parser));
            }
        }
        read.isText = read.members.containsKey("text");
        return read;
    }

    private static Object member(String name, JsonParser parser) {
        JsonToken token = parser.currentToken();
        if (token != JsonToken.VALUE_STRING && !(token == JsonToken.VALUE_NUMBER_INT && name.equals(TIME_TO_LIVE))) {
            throw bad("\"" + name + "\" must be a string" + (token == JsonToken.VALUE_NULL ? ", or be omitted" : ""));
        }
        return name.equals(VALUE) ? decode(parser) : parser.getString();
    }

    private static byte[] decode(JsonParser parser) {
        String text = parser.getString();
        try {
            byte[] value = parser.getBinaryValue(BASE64);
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
    public Optional<String> text(String name) {
        return Optional.ofNullable((String) members.remove(name));
    }

    /** Consumes the content type of a put, which is that of plain text if the put has none but has a "text". */
    public Optional<String> contentType() {
        return text("contentType").or(() -> Optional.of(PLAIN_TEXT).filter(_ -> isText));
    }

    /**
     * Consumes the bytes of a put.
     *
     * @throws Problem unless it has either a value or a valid text
     */
    public byte[] content() {
        byte[] value = (byte[]) members.remove(VALUE);
        Optional<String> text = text("text");
        if ((value != null) == isText) {
            throw bad("a put must have exactly one of \"value\" (Base64) and \"text\"");
        }
        if (isText && !StandardCharsets.UTF_8.newEncoder().canEncode(text.orElseThrow())) {
            throw bad("\"text\" must be valid Unicode"); // half a character would become a question mark
        }
        return value != null ? value : text.orElseThrow().getBytes(StandardCharsets.UTF_8);
    }

    /**
     * Checks that all members were consumed.
     *
     * @throws Problem that names the other members
     */
    public void requireNone() {
        if (!members.isEmpty()) {
            throw bad("this operation must not have these fields: "
                    + members.keySet().stream().sorted().collect(Collectors.joining(", ")));
        }
    }

    public static Problem bad(String detail) {
        return new Problem(Kind.BAD_REQUEST, detail);
    }
}
