package io.kadmos.http.batch;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.function.Supplier;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.stereotype.Component;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.StreamWriteFeature;
import tools.jackson.databind.JacksonSerializable;
import tools.jackson.databind.ObjectWriter;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.jsontype.TypeSerializer;

import io.kadmos.dht.node.Consistency;
import io.kadmos.dht.record.Body;
import io.kadmos.dht.record.Bytes;
import io.kadmos.dht.record.Manifest;
import io.kadmos.dht.record.Marks;
import io.kadmos.dht.register.Applied;
import io.kadmos.dht.register.Read.Value;
import io.kadmos.dht.register.Written;
import io.kadmos.http.common.EntityTags;
import io.kadmos.http.common.KeyPath;
import io.kadmos.http.problem.ProblemWriter;
import io.kadmos.problem.Outcomes;
import io.kadmos.problem.Problem;
import io.kadmos.problem.Problem.Kind;
import io.kadmos.service.value.ContentTypes;
import io.kadmos.service.value.Representation;
import io.kadmos.service.value.ValueMembers;

/**
 * Writes batch results: {@code {"status":200,"contentType","etag","text"}}, {@code {"status":201,"etag"}}, or a
 * problem. A result carries what a single request returns in its status and headers. Thread-safe.
 */
@Component
public final class BatchResultFormat {

    private static final int OK = 200;
    private static final int CREATED = 201;
    private static final int NO_CONTENT = 204;

    private final ObjectWriter json;
    private final ProblemWriter problems;
    private final String proxyPrefix;

    @Autowired
    BatchResultFormat(JsonMapper json, ProblemWriter problems) {
        this.json = json.writer().withoutFeatures(StreamWriteFeature.AUTO_CLOSE_TARGET,
                StreamWriteFeature.FLUSH_PASSED_TO_STREAM);
        this.problems = problems;
        this.proxyPrefix = "";
    }

    /** The format for a request that came through a proxy with this path prefix. */
    BatchResultFormat(BatchResultFormat shared, String proxyPrefix) {
        this.json = shared.json;
        this.problems = shared.problems;
        this.proxyPrefix = proxyPrefix;
    }

    /** Writes the result that the supplier waits for, without copying the value. */
    void write(long line, BatchOperation order, Supplier<SequencedMap<String, Object>> members, OutputStream out)
            throws IOException {
        try {
            json.writeValue(out, members.get());
        } catch (Problem problem) {
            Optional<String> ifMatch = order instanceof BatchOperation.Write write ? write.ifMatch() : Optional.empty();
            out.write(refusal(line, order.method(), EntityTags.explainWeakTag(problem, ifMatch)));
        } catch (JacksonException e) {
            if (e.getCause() instanceof IOException gone) {
                throw gone;
            }
            throw e;
        }
    }

    /** The result of a failed line. */
    byte[] refusal(long line, String method, Problem problem) {
        return problems.body(problem.with("line", line), method, proxyPrefix, KeyPath.PREFIX);
    }

    /**
     * The result of a read.
     *
     * @throws Problem if the key does not exist
     */
    public SequencedMap<String, Object> members(Optional<Value> found) {
        Value value = found.orElseThrow(() -> Outcomes.notFound(Consistency.LINEARIZABLE));
        if (Manifest.isIn(value.body())) {
            throw new Problem(Kind.VALUE_TOO_LARGE, "a batch returns values of at most " + Body.MAX_VALUE_BYTES
                    + " bytes; read this key with GET").with("limit", Body.MAX_VALUE_BYTES)
                    .with("size", Representation.of(value.body()).length()).with("etag", value.version().text());
        }
        SequencedMap<String, Object> members = new LinkedHashMap<>();
        members.put("status", OK);
        ValueMembers.add(value, members);
        members.put("contentType", Marks.parse(value.body().contentType()).visible());
        if (isText(value.body())) {
            members.remove("value");
            members.put("text", new Text(value.body().value()));
        }
        return members;
    }

    /** The result of a write. */
    public SequencedMap<String, Object> members(boolean isDelete, Written written) {
        return members(isDelete, written.applied(),
                written.hasChanged() ? Map.of("replicas", written.durable() + "/" + written.replicas()) : Map.of());
    }

    /** The result of a write in a transaction, which reports no replicas. */
    public SequencedMap<String, Object> members(boolean isDelete, Applied applied) {
        return members(isDelete, applied, Map.of());
    }

    private static SequencedMap<String, Object> members(boolean isDelete, Applied applied, Map<String, ?> replicas) {
        SequencedMap<String, Object> members = new LinkedHashMap<>();
        if (isDelete) {
            members.put("status", NO_CONTENT);
        } else {
            members.put("status", applied.created() ? CREATED : NO_CONTENT);
            members.put("etag", applied.version().text());
        }
        if (applied.expiresAt() != null) {
            members.put("expiresAt", applied.expiresAt().toString());
        }
        members.putAll(replicas);
        if (applied.isReplay()) {
            members.put("replayed", true);
        }
        applied.fence().ifPresent(fence -> {
            members.put("fence", fence);
            members.put("fenceString", Long.toString(fence)); // a JSON parser may round numbers above 2^53
        });
        return members;
    }

    /** Whether the value is a text by its type and all its bytes: Base64 would hide it, and be longer. */
    private static boolean isText(Body body) {
        if (!body.contentEncoding().isEmpty() || !ContentTypes.isText(body.contentType())) {
            return false;
        }
        try {
            StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(body.value().array()));
            return true;
        } catch (CharacterCodingException e) {
            return false;
        }
    }

    /** A text that is written from the bytes that it is stored as. */
    private record Text(Bytes utf8) implements JacksonSerializable {

        @Override
        public void serialize(JsonGenerator line, SerializationContext context) {
            line.writeUTF8String(utf8.array(), 0, utf8.length());
        }

        @Override
        public void serializeWithType(JsonGenerator line, SerializationContext context, TypeSerializer type) {
            serialize(line, context);
        }
    }
}
