package io.kadmos.service.value;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.regex.Pattern;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.core.TokenStreamFactory;
import tools.jackson.core.exc.StreamReadException;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.databind.util.RawValue;

import io.kadmos.dht.record.Bytes;
import io.kadmos.format.Digests;
import io.kadmos.problem.Problem;
import io.kadmos.problem.Problem.Kind;

/**
 * Reads and writes client JSON with numbers kept as text, so that no number overflows or changes its form. The caller
 * limits the length. Thread-safe.
 */
public final class LiteralJson {

    /** The maximum nesting depth, because each level uses stack space. */
    static final int MAX_DEPTH = 500;

    /** A longer number would take too long to convert, or would overflow. */
    private static final Pattern SHORT_NUMBER = Pattern.compile("[-.0-9]{1,100}([eE][-+]?[0-9]{1,4})?");
    private static final JsonNodeFactory NODES = JsonNodeFactory.instance;
    private static final JsonMapper JSON = new JsonMapper(JsonFactory.builder()
            .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
            .disable(TokenStreamFactory.Feature.CANONICALIZE_PROPERTY_NAMES)
            .streamReadConstraints(StreamReadConstraints.builder().maxNestingDepth(MAX_DEPTH)
                    .maxNumberLength(Integer.MAX_VALUE).build())
            .build());

    private LiteralJson() {}

    /**
     * Parses a request body.
     *
     * @throws Problem with the cause and position if it is not one JSON value
     */
    public static JsonNode read(Bytes body) {
        try (JsonParser parser = JSON.createParser(JsonInput.text(body.array()))) {
            begin(parser);
            JsonNode value = value(parser);
            end(parser);
            return value;
        } catch (JacksonException e) {
            throw new Problem(Kind.BAD_REQUEST, JsonInput.describe(e));
        }
    }

    /**
     * Streams a stored value through an edit, which must consume the value that starts at the current token. No tree is
     * built: a tree of small elements takes dozens of times the memory of its text.
     *
     * @return the output in UTF-8 without spaces; empty if the input is not one JSON value in UTF-8
     */
    public static Optional<Bytes> rewrite(Bytes value, BiConsumer<JsonParser, JsonGenerator> edit) {
        ByteArrayOutputStream edited = new ByteArrayOutputStream(value.length());
        try (InputStream bytes = JsonInput.withoutByteOrderMark(new ByteArrayInputStream(value.array()));
                JsonParser in = JSON.createParser(new InputStreamReader(bytes, StandardCharsets.UTF_8.newDecoder()));
                JsonGenerator out = JSON.createGenerator(edited)) {
            begin(in);
            edit.accept(in, out);
            end(in);
        } catch (JacksonException | IOException _) {
            return Optional.empty();
        }
        return Optional.of(Bytes.wrap(edited.toByteArray()));
    }

    /**
     * Whether two values have the same bytes, or are the same JSON apart from white space, escapes, the order of fields
     * and the notation of numbers.
     */
    public static boolean isEquivalent(Bytes one, Bytes other) {
        return one.equals(other) || digest(one).filter(digest -> digest(other).equals(Optional.of(digest))).isPresent();
    }

    private static Optional<Bytes> digest(Bytes value) {
        return rewrite(value, (in, out) -> out.writeNumber(digest(in)));
    }

    /** The digests of an object's fields are added, so that their order has no effect. */
    private static long digest(JsonParser in) {
        JsonToken token = in.currentToken();
        long digest = token.id();
        switch (token) {
            case START_OBJECT -> {
                for (String name = in.nextName(); name != null; name = in.nextName()) {
                    in.nextToken();
                    digest += hash(digest(in) + ":" + name);
                }
            }
            case START_ARRAY -> {
                while (in.nextToken() != JsonToken.END_ARRAY) {
                    digest = hash(digest + "," + digest(in));
                }
            }
            default -> digest = hash(token.isNumeric() ? "#" + normalized(in.getString()) : token + in.getString());
        }
        return digest;
    }

    private static String normalized(String number) {
        return SHORT_NUMBER.matcher(number).matches() ? new BigDecimal(number).stripTrailingZeros().toString() : number;
    }

    private static long hash(String text) {
        return ByteBuffer.wrap(Digests.of("SHA-256", text)).getLong();
    }

    /** Copies the value that starts at the current token. */
    public static void copy(JsonParser in, JsonGenerator out) {
        int depth = 0;
        do {
            JsonToken token = in.currentToken();
            if (token.isNumeric()) {
                out.writeNumber(in.getString());
            } else {
                out.copyCurrentEvent(in);
            }
            if (token.isStructStart()) {
                depth++;
            } else if (token.isStructEnd()) {
                depth--;
            }
        } while (depth > 0 && in.nextToken() != null);
    }

    private static void begin(JsonParser parser) {
        if (parser.nextToken() == null) {
            throw new StreamReadException(parser, "expected a value, found none");
        }
    }

    private static void end(JsonParser parser) {
        if (parser.nextToken() != null) {
            throw new StreamReadException(parser, "expected one value, found another after it");
        }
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
