package io.kadmos.http.kv;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.databind.util.RawValue;

import io.kadmos.dht.record.Bytes;

/**
 * Reads and writes JSON of clients, whose numbers stay the texts that they are: none is too large for that, and none
 * comes out in another form. The caller bounds the length. Callable from any thread.
 */
final class LiteralJson {

    /** How deep objects and arrays may lie in each other: each level takes room on the stack of the thread. */
    static final int MAX_DEPTH = 500;

    private static final JsonNodeFactory NODES = JsonNodeFactory.instance;
    private static final JsonMapper JSON = new JsonMapper(JsonFactory.builder()
            .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
            .streamReadConstraints(StreamReadConstraints.builder().maxNestingDepth(MAX_DEPTH)
                    .maxNumberLength(Integer.MAX_VALUE).build())
            .build());

    private LiteralJson() {}

    /** One JSON value in UTF-8; empty for other bytes, also if it is too deep or an object has a member twice. */
    static Optional<JsonNode> read(Bytes bytes) {
        try (JsonParser parser = JSON.createParser(text(bytes))) {
            if (parser.nextToken() == null) {
                return Optional.empty();
            }
            JsonNode value = value(parser);
            return parser.nextToken() == null ? Optional.of(value) : Optional.empty();
        } catch (CharacterCodingException | JacksonException _) {
            return Optional.empty();
        }
    }

    /** The value in UTF-8, without spaces. */
    static Bytes write(JsonNode value) {
        return Bytes.wrap(JSON.writeValueAsBytes(value));
    }

    /** Without the byte order mark that some editors put first (RFC 8259 §8.1). */
    private static String text(Bytes bytes) throws CharacterCodingException {
        String text = StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes.array())).toString();
        return text.startsWith("\uFEFF") ? text.substring(1) : text;
    }

    private static JsonNode value(JsonParser parser) {
        return switch (parser.currentToken()) {
            case START_OBJECT -> object(parser);
            case START_ARRAY -> array(parser);
            case VALUE_STRING -> NODES.stringNode(parser.getString());
            case VALUE_NULL -> NODES.nullNode();
            default -> NODES.rawValueNode(new RawValue(parser.getString()));
        };
    }

    private static ObjectNode object(JsonParser parser) {
        ObjectNode object = NODES.objectNode();
        for (String name = parser.nextName(); name != null; name = parser.nextName()) {
            parser.nextToken();
            object.set(name, value(parser));
        }
        return object;
    }

    private static ArrayNode array(JsonParser parser) {
        ArrayNode array = NODES.arrayNode();
        while (parser.nextToken() != JsonToken.END_ARRAY) {
            array.add(value(parser));
        }
        return array;
    }
}
