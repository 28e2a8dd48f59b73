package io.kadmos.http.batch;

import java.io.InputStream;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.springframework.stereotype.Component;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.databind.json.JsonMapper;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.record.Body;
import io.kadmos.dht.record.Bytes;
import io.kadmos.dht.register.Conditions;
import io.kadmos.format.KeyNames;
import io.kadmos.http.common.BodyReader;
import io.kadmos.http.common.EntityTags;
import io.kadmos.service.api.WriteOptions;
import io.kadmos.service.limits.GatewaySettings;
import io.kadmos.service.value.ContentEncodings;
import io.kadmos.service.value.ContentTypes;
import io.kadmos.service.value.JsonInput;
import io.kadmos.service.value.LineMembers;
import io.kadmos.service.value.ValueMembers;

/**
 * Parses batch lines: {@code {"get":"k"}}, {@code {"put":"k","value":"aGk="}} or {@code "text":"hi"}, and
 * {@code {"delete":"k"}}. Other members correspond to the headers and query of a single request. Unknown members are
 * rejected, because a write must not ignore a misspelled condition. Thread-safe.
 */
@Component
public final class BatchOperationParser {

    private final JsonMapper json;
    private final KeyNames keys;
    private final int maxValueBytes;

    BatchOperationParser(JsonMapper json, GatewaySettings settings) {
        this.json = json;
        this.keys = new KeyNames(settings.maxKeyBytes());
        this.maxValueBytes = settings.maxValueBytes();
    }

    /** The longest line, without its end. */
    int maxLineBytes() {
        return ValueMembers.maxLineBytes(maxValueBytes);
    }

    /**
     * Parses a line.
     *
     * @throws io.kadmos.problem.Problem if it is malformed
     */
    BatchOperation parse(InputStream line) {
        try (JsonParser parser = json.createParser(line)) {
            if (parser.nextToken() != JsonToken.START_OBJECT) {
                throw LineMembers.bad("a line must be a JSON object");
            }
            LineMembers members = LineMembers.readOperation(parser);
            if (parser.nextToken() != null) {
                throw LineMembers.bad("a line must contain only one JSON object");
            }
            return parse(members);
        } catch (JacksonException e) {
            throw LineMembers.bad(JsonInput.describeInLine(e));
        }
    }

    /**
     * Parses the members of a line, or of an operation of a transaction.
     *
     * @throws Problem if they are malformed
     */
    public BatchOperation parse(LineMembers members) {
        Optional<Key> get = members.text("get").map(keys::of);
        Optional<Key> put = members.text("put").map(keys::of);
        Optional<Key> delete = members.text("delete").map(keys::of);
        if (get.or(() -> put).or(() -> delete).isEmpty() || (get.isPresent() && put.or(() -> delete).isPresent())
                || (put.isPresent() && delete.isPresent())) {
            throw LineMembers.bad("an operation must have exactly one of \"get\", \"put\" and \"delete\"");
        }
        BatchOperation order = get.<BatchOperation>map(BatchOperation.Get::new)
                .or(() -> put.map(key -> write(key, value(members), members)))
                .or(() -> delete.map(key -> write(key, null, members))).orElseThrow();
        members.requireNone();
        return order;
    }

    /**
     * The key with this name.
     *
     * @throws Problem if there is none
     */
    public Key key(String name) {
        return keys.of(name);
    }

    private BatchOperation write(Key key, @Nullable Body value, LineMembers members) {
        Optional<String> ttl = value == null ? Optional.empty() : members.text("ttl");
        Optional<String> idempotencyKey = members.text("idempotencyKey").map(WriteOptions::checked);
        Optional<String> ifMatch = members.text("ifMatch");
        Conditions conditions = EntityTags.conditions(ifMatch, members.text("ifNoneMatch"));
        return new BatchOperation.Write(key, value,
                new WriteOptions(conditions, idempotencyKey, null).withTtlOfPut(ttl),
                ifMatch);
    }

    private Body value(LineMembers members) {
        Bytes bytes = Bytes.wrap(members.content());
        if (bytes.length() > maxValueBytes) {
            throw BodyReader.tooLarge(maxValueBytes).with("size", bytes.length());
        }
        String contentType = members.contentType().map(ContentTypes::checked).orElse(ContentTypes.DEFAULT);
        String contentEncoding = members.text("contentEncoding").map(ContentEncodings::checked)
                .orElse(Body.NOT_ENCODED);
        return new Body(contentType, contentEncoding, bytes);
    }

}
