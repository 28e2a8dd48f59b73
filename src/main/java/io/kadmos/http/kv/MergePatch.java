package io.kadmos.http.kv;

import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

import io.kadmos.dht.record.Body;
import io.kadmos.dht.record.Bytes;
import io.kadmos.dht.register.Mutation.Next;
import io.kadmos.http.problem.Problem;
import io.kadmos.http.problem.Problem.Kind;

/**
 * Changes a JSON value as RFC 7396 says: members of the patch replace those of the value, objects are merged, and null
 * removes a member. Numbers keep their digits. Immutable, callable from any thread.
 */
record MergePatch(JsonNode patch, int maxValueBytes) implements Update {

    static final String CONTENT_TYPE = "application/merge-patch+json";
    /** For patch and value each: a node merges them on its event loop, where more would keep all others waiting. */
    static final int MAX_BYTES = 64 << 10;

    /** What patch and value have to be, for a client that is told that one of them is not. */
    static final String FORM = "JSON in UTF-8, at most " + LiteralJson.MAX_DEPTH
            + " levels deep, in which no object has a member twice";

    /** Parses a patch of values of at most so many bytes. @throws Problem if it is too large, or not JSON */
    static MergePatch parse(Bytes body, int maxValueBytes) {
        if (body.length() > MAX_BYTES) {
            throw new Problem(Kind.VALUE_TOO_LARGE, "a patch has at most " + MAX_BYTES + " bytes")
                    .with("limit", MAX_BYTES);
        }
        return new MergePatch(LiteralJson.read(body).orElseThrow(
                () -> new Problem(Kind.BAD_REQUEST, "the body is not " + FORM + ": see RFC 7396")), maxValueBytes);
    }

    @Override
    public Next apply(@Nullable Body present) {
        if (present == null) {
            return new Next.None(Cause.ABSENT);
        }
        if (present.value().length() > MAX_BYTES) {
            return new Next.None(Cause.TOO_LARGE_TO_PATCH);
        }
        JsonNode value = LiteralJson.read(present.value()).orElse(null);
        if (value == null) {
            return new Next.None(Cause.NOT_JSON);
        }
        Bytes merged = LiteralJson.write(merge(value, patch));
        return merged.length() > maxValueBytes
                ? new Next.None(Cause.TOO_LARGE)
                : new Next.Value(new Body(present.contentType(), present.contentEncoding(), merged));
    }

    /** The function MergePatch of RFC 7396 §2. The parser bounds how deep both are. */
    private static JsonNode merge(JsonNode target, JsonNode patch) {
        if (!(patch instanceof ObjectNode changes)) {
            return patch;
        }
        ObjectNode merged = target instanceof ObjectNode object ? object : changes.objectNode();
        changes.properties().forEach(change -> {
            if (change.getValue().isNull()) {
                merged.remove(change.getKey());
            } else {
                JsonNode before = merged.path(change.getKey());
                merged.set(change.getKey(), merge(before, change.getValue()));
            }
        });
        return merged;
    }
}
