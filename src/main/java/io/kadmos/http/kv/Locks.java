package io.kadmos.http.kv;

import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonToken;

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

    private final KeyPath keys;
    private final BodyReader bodies;
    private final Results results;
    private final OperationIds operationIds = new OperationIds(new SecureRandom());
    private final Admission admission;
    private final LargeValues large;
    private final KeyHandlers.Permissions permissions;

    Locks(GatewaySettings settings, Admission admission, KeyHandlers.Permissions permissions, LargeValues large) {
        this.large = large;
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
        Conditions conditions = KeyWrites.conditionsOfMutation(request);
        BodyRules.requireLength(request);
        Bytes claim = bodies.read(request);
        if (claim.length() == 0) {
            requireDelete(request, key, "an UNLOCK without a body is a forced unlock");
            Mutation delete = new Mutation(operationIds.of(request, "UNLOCK", key), conditions, new Effect.Delete());
            respondDone(results.written(traced.write(key, delete, admission),
                    OperationIds.idempotencyKey(request).isPresent()), response);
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
            Conditions unchanged = new Conditions(new Conditions.Tags.OneOf(Set.of(found.get().version())), null);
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
        response.setHeader("Cache-Control", "no-store");
        new ResponseBody(holder, request, response).send(SC_LOCKED, ResponseBody.Downloads.of(large, traced));
    }
}
