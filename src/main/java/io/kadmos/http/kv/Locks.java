package io.kadmos.http.kv;

import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonToken;
import tools.jackson.databind.json.JsonMapper;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.node.Consistency;
import io.kadmos.dht.record.Body;
import io.kadmos.dht.record.Bytes;
import io.kadmos.dht.record.Manifest;
import io.kadmos.dht.record.OpId;
import io.kadmos.dht.record.Version;
import io.kadmos.dht.register.Conditions;
import io.kadmos.dht.register.Mutation;
import io.kadmos.dht.register.Mutation.Effect;
import io.kadmos.dht.register.NotApplied;
import io.kadmos.dht.register.PreconditionFailed;
import io.kadmos.dht.register.Read;
import io.kadmos.dht.register.Refused;
import io.kadmos.dht.register.WriteOutcome;
import io.kadmos.dht.register.Written;
import io.kadmos.http.Admission;
import io.kadmos.http.GatewaySettings;
import io.kadmos.http.LargeValues;
import io.kadmos.http.Operations;
import io.kadmos.http.Outcomes;
import io.kadmos.http.problem.Problem;
import io.kadmos.http.problem.Problem.Kind;

/**
 * LOCK and UNLOCK as Terraform's HTTP backend sends them. A lock is an ordinary value with a {@link LockMark}. LOCK is
 * one atomic update. UNLOCK reads the value and deletes it on the condition that its version is unchanged. Thread-safe.
 */
final class Locks {

    private static final int SC_LOCKED = 423;
    /** An UNLOCK starts again only if the key was written between its read and its delete. */
    private static final int MAX_UNLOCK_ATTEMPTS = 16;
    private static final int XML_HEAD_BYTES = 1024;
    private static final Pattern WEBDAV_LOCK = Pattern.compile("<([\\w.-]+:)?lockinfo\\s[^>]*[\"']DAV:[\"']");

    private final KeyPath keys;
    private final BodyReader bodies;
    private final Results results;
    private final OperationIds operationIds = new OperationIds(new SecureRandom());
    private final Admission admission;
    private final LargeValues large;
    private final TerraformStates states;
    private final KeyHandlers.Permissions permissions;

    Locks(GatewaySettings settings, Admission admission, KeyHandlers.Permissions permissions, LargeValues large) {
        this.large = large;
        this.states = new TerraformStates(admission, large);
        this.keys = new KeyPath(settings.maxKeyBytes());
        this.bodies = new BodyReader(settings.maxValueBytes(), admission);
        this.results = new Results(settings.maxValueBytes());
        this.admission = admission;
        this.permissions = permissions;
    }

    /** Creates the lock, or writes it again for its holder, who thereby gets a fencing token after a lost response. */
    private record Acquire(Body lock) implements Mutation.Function {

        @Override
        public Mutation.Next apply(@Nullable Body present) {
            return present == null || (LockMark.isOn(present) && present.value().equals(lock.value()))
                    ? new Mutation.Next.Value(lock)
                    : new Mutation.Next.None(new Held(present));
        }
    }

    private record Held(Body holder) implements Refused.Reason {}

    void lock(HttpServletRequest request, HttpServletResponse response, Operations traced) throws IOException {
        Key key = keys.parse(request.getRequestURI());
        Duration timeToLive = Query.checked(request, Set.of("ttl")).once("ttl").map(TimeToLive::parse).orElse(null);
        Conditions conditions = KeyWrites.conditionsOfMutation(request);
        OpId op = operationIds.of(request, "LOCK", key);
        String contentType = LockMark.addTo(ContentTypes.of(request));
        String contentEncoding = ContentEncodings.of(request);
        BodyRules.requireLength(request);
        Bytes holder = bodies.read(request);
        if (holder.length() == 0) {
            throw new Problem(Kind.BAD_REQUEST, "LOCK must have a body that identifies the holder");
        }
        WriteOutcome outcome;
        try {
            if (isWebDav(holder)) {
                throw webDavUnsupported();
            }
            Effect acquire = new Effect.Update(new Acquire(new Body(contentType, contentEncoding, holder)), timeToLive);
            outcome = traced.write(key, new Mutation(op, conditions, acquire), admission);
        } finally {
            admission.release(holder.length());
        }
        if (outcome instanceof Refused(Held(var other))) {
            admission.single().reserve(other.value().length());
            try {
                respondLocked(other, request, response, traced);
            } finally {
                admission.release(other.value().length());
            }
        } else {
            Written written = results.written(outcome, true);
            KeyWrites.describe(written.applied(), response);
            respondDone(written, response);
        }
    }

    void unlock(HttpServletRequest request, HttpServletResponse response, Operations traced) throws IOException {
        Key key = keys.parse(request.getRequestURI());
        var _ = Query.checked(request, Set.of("ttl")); // ignored, so that one URL serves LOCK and UNLOCK
        if (request.getHeader("Lock-Token") != null) {
            throw webDavUnsupported();
        }
        Conditions conditions = KeyWrites.conditionsOfMutation(request);
        BodyRules.requireLength(request);
        Bytes claim = bodies.read(request);
        if (claim.length() == 0) {
            requireDelete(request, key, "an UNLOCK without a body is a forced unlock");
            respondDone(force(key, conditions, request, traced), response);
            return;
        }
        try {
            for (int attempt = 0; attempt < MAX_UNLOCK_ATTEMPTS; attempt++) {
                if (tryRelease(key, claim, conditions, request, response, traced)) {
                    return;
                }
            }
            throw Outcomes.notApplied(NotApplied.Reason.OVERLOADED);
        } finally {
            admission.release(claim.length());
        }
    }

    private static boolean isWebDav(Bytes body) {
        String head = new String(body.array(), 0, Math.min(body.length(), XML_HEAD_BYTES), StandardCharsets.ISO_8859_1);
        return WEBDAV_LOCK.matcher(head.replace("\0", "")).find(); // the XML may be UTF-16
    }

    private static Problem webDavUnsupported() {
        return new Problem(Kind.BAD_REQUEST, "WebDAV locking is not supported, because LOCK stores its body as the"
                + " value and UNLOCK deletes the key; the client must work without locks");
    }

    /** Sends the delete even if a condition is false, because only the write recognizes a retry. */
    private Written force(Key key, Conditions conditions, HttpServletRequest request, Operations traced)
            throws IOException {
        for (int attempt = 0; attempt < MAX_UNLOCK_ATTEMPTS; attempt++) {
            OpId op = operationIds.of(request, "UNLOCK", key);
            Conditions unchanged = unchanged(states.requireNoState(key, traced), conditions);
            WriteOutcome outcome = traced.write(key, new Mutation(op, unchanged, new Effect.Delete()), admission);
            if (!(outcome instanceof PreconditionFailed(var current) && conditions.hold(current))) {
                return results.written(outcome, OperationIds.idempotencyKey(request).isPresent());
            }
        }
        throw Outcomes.notApplied(NotApplied.Reason.OVERLOADED);
    }

    /** Conditions that hold if the key still has the version that was read, and the client's conditions hold. */
    private static Conditions unchanged(Optional<Version> read, Conditions ofClient) {
        if (!ofClient.hold(read)) {
            return new Conditions(new Conditions.Tags.OneOf(Set.of()), null);
        }
        return read.isPresent()
                ? new Conditions(new Conditions.Tags.OneOf(Set.of(read.get())), null)
                : new Conditions(null, new Conditions.Tags.Any());
    }

    /**
     * The conditions of a write, which must hold its lock if it has the parameters {@code lockKey} and {@code ID}. The
     * write requires the version that the key had before the lock was checked, so it cannot replace the value of a
     * later holder, however long it takes.
     *
     * @throws Problem if the lock is not held with that ID
     */
    Conditions fenced(Key key, Conditions conditions, HttpServletRequest request, Operations traced) {
        Query query = new Query(request.getQueryString());
        Optional<String> lockKey = query.once("lockKey");
        Optional<String> holder = lockKey.flatMap(_ -> query.once("ID"));
        if (holder.isEmpty()) {
            return conditions;
        }
        Key lock = keys.of(lockKey.orElseThrow());
        permissions.require(request, "GET", lock);
        Optional<Version> version = read(key, traced, Read.Value::version);
        Bytes claim = Bytes.wrap(JsonMapper.shared().writeValueAsBytes(Map.of("ID", holder.get())));
        if (!read(lock, traced, value -> isSameHolder(claim, value.body().value())).orElse(false)) {
            throw new Problem(Kind.PRECONDITION_FAILED, "the lock in \"lockKey\" must be held with this \"ID\"; the"
                    + " lock was released, or \"lockKey\" is not the key of lock_address");
        }
        return unchanged(version, conditions);
    }

    private <T> Optional<T> read(Key key, Operations traced, Function<Read.Value, T> part) {
        Optional<Read.Value> found = Results.read(traced.get(key, Consistency.LINEARIZABLE, admission));
        try {
            return found.map(part);
        } finally {
            found.ifPresent(value -> admission.release(value.body().value().length()));
        }
    }

    /** Returns false without responding if the key changed after it was read. */
    private boolean tryRelease(Key key, Bytes claim, Conditions conditions, HttpServletRequest request,
            HttpServletResponse response, Operations traced) throws IOException {
        Optional<Read.Value> found = Results.read(traced.get(key, Consistency.LINEARIZABLE, admission));
        try {
            Optional<Version> version = found.map(Read.Value::version);
            if (!conditions.hold(version)) {
                throw Outcomes.preconditionFailed(new PreconditionFailed(version));
            }
            if (found.isEmpty()) {
                return true;
            }
            Body stored = found.get().body();
            if (!LockMark.isOn(stored)) {
                requireDelete(request, key, "the value was not created by LOCK");
            }
            if (Manifest.isIn(stored) || !isSameHolder(claim, stored.value())) {
                respondLocked(stored, request, response, traced);
                return true;
            }
            Conditions unchanged = unchanged(version, conditions);
            WriteOutcome outcome = traced.write(key,
                    new Mutation(operationIds.of(Optional.empty(), "UNLOCK", key), unchanged, new Effect.Delete()),
                    admission);
            if (outcome instanceof PreconditionFailed) {
                return false;
            }
            respondDone(results.written(outcome, true), response);
            return true;
        } finally {
            found.ifPresent(value -> admission.release(value.body().value().length()));
        }
    }

    private static boolean isSameHolder(Bytes claim, Bytes stored) {
        return claim.equals(stored) || id(claim).filter(id -> id(stored).equals(Optional.of(id))).isPresent();
    }

    /** The JSON text of the member {@code ID}, if the value is an object and has a number or text there. */
    private static Optional<Bytes> id(Bytes value) {
        return LiteralJson.rewrite(value, (in, out) -> {
            if (in.isExpectedStartObjectToken()) {
                for (String name = in.nextName(); name != null; name = in.nextName()) {
                    JsonToken token = in.nextToken();
                    if (name.equals("ID")
                            && (token.isNumeric() || (token == JsonToken.VALUE_STRING && in.getStringLength() > 0))) {
                        LiteralJson.copy(in, out);
                    }
                    in.skipChildren();
                }
            }
        }).filter(id -> id.length() > 0);
    }

    private void requireDelete(HttpServletRequest request, Key key, String reason) {
        try {
            permissions.require(request, "DELETE", key);
        } catch (Problem problem) {
            throw problem.kind() == Kind.FORBIDDEN
                    ? problem.withDetail(reason + ", so the token must have the delete permission for this key")
                    : problem;
        }
    }

    private static void respondDone(Written written, HttpServletResponse response) {
        KeyWrites.setWriteHeaders(written, response);
        response.setStatus(HttpServletResponse.SC_OK); // Terraform accepts no other status
    }

    private void respondLocked(Body holder, HttpServletRequest request, HttpServletResponse response,
            Operations traced) throws IOException {
        if (states.isState(holder, traced)) {
            throw TerraformStates.visible(Problem.ofStatus(SC_LOCKED, TerraformStates.MISCONFIGURATION));
        }
        response.setHeader("Cache-Control", "no-store");
        new ResponseBody(holder, request, response).send(SC_LOCKED, ResponseBody.Downloads.of(large, traced));
    }
}
