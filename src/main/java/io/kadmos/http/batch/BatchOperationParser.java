package io.kadmos.http.batch;

import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.springframework.stereotype.Component;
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
import io.kadmos.service.value.ValueMembers;

/**
 * Parses batch lines: {@code {"get":"k"}}, {@code {"put":"k","value":"aGk="}} or {@code "text":"hi"}, and
 * {@code {"delete":"k"}}. Other members correspond to the headers and query of a single request. Unknown members are
 * rejected, because a write must not ignore a misspelled condition. Thread-safe.
 */
@Component
final class BatchOperationParser {

    private static final String TEXT = "text/plain;charset=utf-8";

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
        return parse(LineMembers.read(json, line));
    }

    /**
     * Parses the members of a line, or of an operation of a transaction.
     *
     * @throws Problem if they are malformed
     */
    BatchOperation parse(LineMembers members) {
        Optional<Key> get = members.text("get").map(keys::of);
        Optional<Key> put = members.text("put").map(keys::of);
        Optional<Key> delete = members.text("delete").map(keys::of);
        if (get.or(() -> put).or(() -> delete).isEmpty() || (get.isPresent() && put.or(() -> delete).isPresent())
                || (put.isPresent() && delete.isPresent())) {
            throw members.missing("an operation must have exactly one of \"get\", \"put\" and \"delete\"");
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
    Key key(String name) {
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
        Optional<Bytes> value = members.value();
        Optional<Bytes> text = members.text("text").map(BatchOperationParser::utf8);
        if (value.isPresent() == text.isPresent()) {
            throw members.missing("a put must have exactly one of \"value\" (Base64) and \"text\"");
        }
        Bytes bytes = value.or(() -> text).orElseThrow();
        if (bytes.length() > maxValueBytes) {
            throw BodyReader.tooLarge(maxValueBytes).with("size", bytes.length());
        }
        String contentType = members.text("contentType").map(ContentTypes::checked)
                .orElse(text.isPresent() ? TEXT : ContentTypes.DEFAULT);
        String contentEncoding = members.text("contentEncoding").map(ContentEncodings::checked)
                .orElse(Body.NOT_ENCODED);
        return new Body(contentType, contentEncoding, bytes);
    }

    private static Bytes utf8(String text) {
        if (!StandardCharsets.UTF_8.newEncoder().canEncode(text)) {
            throw LineMembers.bad("\"text\" must be valid Unicode"); // half a character would become a question mark
        }
        return Bytes.wrap(text.getBytes(StandardCharsets.UTF_8));
    }
}
