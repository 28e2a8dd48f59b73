package io.kadmos.service;

import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.stereotype.Component;

import io.kadmos.access.Action;
import io.kadmos.access.Principal;
import io.kadmos.dht.id.Key;
import io.kadmos.dht.node.Consistency;
import io.kadmos.dht.record.Version;
import io.kadmos.dht.register.Conditions;
import io.kadmos.dht.register.PreconditionFailed;
import io.kadmos.dht.register.Read;
import io.kadmos.dht.register.Written;
import io.kadmos.problem.Outcomes;
import io.kadmos.problem.Problem;
import io.kadmos.problem.Problem.Kind;
import io.kadmos.service.api.Content;
import io.kadmos.service.api.Requester;
import io.kadmos.service.api.WriteOptions;
import io.kadmos.service.policy.Policy;
import io.kadmos.service.policy.PolicyEnforcer;
import io.kadmos.service.store.LargeValues;
import io.kadmos.service.value.Representation;

/**
 * Copies and moves one key of any size, with the permissions and policies of both keys. A move deletes its source only
 * after the copy is stored, and only if the source is unchanged. Of two moves that cross, the later copy therefore
 * makes the other move's delete fail, and one of the keys always remains. Thread-safe; blocks.
 */
@Component
public final class CopyService {

    private final KeyValueService values;
    private final LargeValues large;
    private final PolicyEnforcer policies;
    private final ClusterService cluster;

    CopyService(KeyValueService values, LargeValues large, PolicyEnforcer policies, ClusterService cluster) {
        this.values = values;
        this.large = large;
        this.policies = policies;
        this.cluster = cluster;
    }

    /** What to copy or move, and whether an existing destination is replaced. */
    public record Transfer(Key source, Key destination, boolean isMove, boolean overwrites) {

        public @Nullable Key movedFrom() {
            return isMove ? source : null;
        }

        boolean isAllowed(Principal principal) {
            return principal.allows(Action.READ, source) && principal.allows(Action.PUT, destination)
                    && (!isMove || principal.allows(Action.DELETE, source));
        }

        /** Checks the permissions for both keys. */
        public void authorize(Principal principal) {
            principal.require(Action.READ, source);
            principal.require(Action.PUT, destination);
            if (isMove) {
                principal.require(Action.DELETE, source);
            }
        }
    }

    /** Returns the write of the destination. The conditions apply to the source, and the TTL to the destination. */
    public Written transfer(Requester requester, Transfer transfer, WriteOptions options) throws IOException {
        return transfer(requester, transfer, options, null);
    }

    /** Like {@link #transfer(Requester, Transfer, WriteOptions)}, with the version that the destination must have. */
    public Written transfer(Requester requester, Transfer transfer, WriteOptions options, @Nullable Version replaced)
            throws IOException {
        transfer.authorize(requester.principal());
        if (transfer.source.equals(transfer.destination)) {
            throw new Problem(Kind.FORBIDDEN, "the destination must differ from the source");
        }
        if (transfer.isMove && options.idempotencyKey().isPresent()) { // a retry would delete what it has not copied
            throw new Problem(Kind.BAD_REQUEST, "a move must not have an Idempotency-Key; use If-Match to repeat it");
        }
        try (var found = values.open(requester, transfer.source, Consistency.LINEARIZABLE)) {
            Read.Value value = found.get().orElseThrow(() -> Outcomes.notFound(Consistency.LINEARIZABLE));
            if (!options.conditions().hold(Optional.of(value.version()))) {
                throw Outcomes.preconditionFailed(new PreconditionFailed(Optional.of(value.version())));
            }
            Written copy = copy(requester, transfer, value, options, replaced);
            if (transfer.isMove) {
                deleteSource(requester, transfer.source, value.version(), copy);
            }
            return copy;
        }
    }

    private Written copy(Requester requester, Transfer transfer, Read.Value value, WriteOptions options,
            @Nullable Version replaced) throws IOException {
        Representation of = Representation.of(value.body());
        Conditions conditions = new Conditions(replaced == null ? null : new Conditions.Tags.OneOf(Set.of(replaced)),
                transfer.overwrites ? null : new Conditions.Tags.Any());
        Duration timeToLive = options.timeToLive() == null ? timeLeft(transfer.source, value) : options.timeToLive();
        try (InputStream bytes = large.open(requester.whileAllowed(Action.READ, transfer.source), value.body())) {
            return values.put(requester, transfer.destination,
                    new Content(of.marks().asPlain().stored(), of.contentEncoding(), of.length(), bytes),
                    new WriteOptions(conditions, options.idempotencyKey(), timeToLive)
                            .withMovedFrom(transfer.movedFrom()));
        } catch (Problem problem) {
            if (problem.kind() != Kind.PRECONDITION_FAILED) {
                throw problem;
            }
            throw transfer.overwrites
                    ? new Problem(Kind.PRECONDITION_FAILED, "the destination must have the version in \"replaces\"")
                    : destinationExists();
        }
    }

    /** The problem of a transfer that must not overwrite. */
    public static Problem destinationExists() {
        return new Problem(Kind.PRECONDITION_FAILED, "the destination exists, and Overwrite is F");
    }

    /** A copy keeps the expiry, unless that comes from a policy of its source, or came from a cache. */
    private @Nullable Duration timeLeft(Key source, Read.Value value) {
        Policy policy = policies.policies().of(source);
        if (value.expiresAt() == null || Representation.of(value.body()).marks().hasCacheExpiry()
                || (policy != null && (policy.isArchive() || policy.defaultTtl() != null))) {
            return null;
        }
        return Duration.ofMillis(Math.max(1, Duration.between(cluster.time(), value.expiresAt()).toMillis()));
    }

    private void deleteSource(Requester requester, Key source, Version copied, Written copy) throws IOException {
        if (!copy.hasChanged()) { // its version is unchanged, so a crossing move could still delete it
            throw new Problem(Kind.WRITE_ONCE, "the destination is write-once and already has these bytes; delete the"
                    + " source instead");
        }
        try {
            values.delete(requester, source, WriteOptions.ifUnchanged(Optional.of(copied)));
        } catch (Problem problem) {
            throw new Problem(Kind.MOVE_INCOMPLETE, "the destination was written, but the source "
                    + (problem.kind() == Kind.PRECONDITION_FAILED
                            ? "has changed meanwhile"
                            : "may remain: " + problem.getMessage()))
                    .with("outcome", "unknown");
        }
    }
}
