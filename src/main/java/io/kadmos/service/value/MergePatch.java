package io.kadmos.service.value;

import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.databind.JsonNode;

import io.kadmos.dht.message.Response.Disagrees.Cause;
import io.kadmos.dht.record.Body;
import io.kadmos.dht.record.Bytes;
import io.kadmos.dht.record.Manifest;
import io.kadmos.dht.register.Mutation.Next;
import io.kadmos.problem.Problem;
import io.kadmos.problem.Problem.Kind;

/**
 * Changes a JSON value as RFC 7396 says: members of the patch replace those of the value, objects are merged, and null
 * removes a member. Numbers keep their digits. Immutable, callable from any thread.
 */
public record MergePatch(JsonNode patch, int maxValueBytes) implements ValueUpdate, ValueUpdate.Traceable {

    public static final String CONTENT_TYPE = "application/merge-patch+json";
    /** The limit of a patch, which is held as a tree. The value is streamed and may fill a record. */
    public static final int MAX_BYTES = 64 << 10;

    /** The requirements on a patch and its target, for error messages. */
    public static final String FORM = "JSON in UTF-8, at most " + LiteralJson.MAX_DEPTH
            + " levels deep, without duplicate"
            + " members";

    /**
     * Parses a patch.
     *
     * @throws Problem if it is too large or not JSON
     */
    public static MergePatch parse(Bytes body, int maxValueBytes) {
        if (body.length() > MAX_BYTES) {
            throw new Problem(Kind.VALUE_TOO_LARGE, "a patch must be at most " + MAX_BYTES + " bytes")
                    .with("limit", MAX_BYTES);
        }
        return new MergePatch(LiteralJson.read(body), maxValueBytes);
    }

    @Override
    public Next apply(@Nullable Body present) {
        if (present == null) {
            return new Next.None(Cause.ABSENT);
        }
        if (Manifest.isIn(present)) {
            return new Next.None(Cause.TOO_LARGE);
        }
        Bytes merged = LiteralJson.rewrite(present.value(), (in, out) -> merge(in, patch, out)).orElse(null);
        if (merged == null) {
            return new Next.None(Cause.NOT_JSON);
        }
        return merged.length() > maxValueBytes
                ? new Next.None(Cause.TOO_LARGE)
                : new Next.Value(ValueUpdate.changed(present, merged));
    }

    /** A patch changes nothing in its own result. */
    @Override
    public boolean mayHaveProduced(Body value) {
        return LiteralJson.rewrite(value.value(), (in, out) -> merge(in, patch, out))
                .filter(again -> LiteralJson.isEquivalent(again, value.value())).isPresent();
    }

    /** The function MergePatch of RFC 7396 §2. The parser bounds how deep both are. */
    private static void merge(JsonParser target, JsonNode patch, JsonGenerator out) {
        if (!patch.isObject() || !target.isExpectedStartObjectToken()) {
            target.skipChildren();
            insert(patch, out);
            return;
        }
        Set<String> merged = new HashSet<>();
        out.writeStartObject();
        for (String name = target.nextName(); name != null; name = target.nextName()) {
            target.nextToken();
            JsonNode change = patch.get(name);
            if (change == null) {
                LiteralJson.copy(target, out.writeName(name));
            } else if (change.isNull()) {
                target.skipChildren();
            } else {
                merged.add(name);
                merge(target, change, out.writeName(name));
            }
        }
        insertMembers(patch, merged, out);
        out.writeEndObject();
    }

    /** Writes a part of the patch that has no object to merge with. */
    private static void insert(JsonNode patch, JsonGenerator out) {
        if (patch.isObject()) {
            insertMembers(patch, Set.of(), out.writeStartObject());
            out.writeEndObject();
        } else {
            out.writeTree(patch);
        }
    }

    private static void insertMembers(JsonNode patch, Set<String> except, JsonGenerator out) {
        patch.forEachEntry((name, change) -> {
            if (!change.isNull() && !except.contains(name)) {
                insert(change, out.writeName(name));
            }
        });
    }
}
