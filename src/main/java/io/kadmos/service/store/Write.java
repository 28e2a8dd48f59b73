package io.kadmos.service.store;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.record.Body;
import io.kadmos.dht.register.Conditions;
import io.kadmos.dht.register.Mutation;
import io.kadmos.service.api.Content;
import io.kadmos.service.api.Requester;
import io.kadmos.service.api.WriteOptions;

/**
 * A client's write of one key.
 *
 * @param kind its name in operation IDs, which never changes, because a retry may reach a node of another version
 */
public record Write(Requester requester, Key key, String kind, WriteOptions options, Change change) {

    /** The kind of a write that acquires a lock. */
    public static final String LOCK = "LOCK";
    /** The kind of a write with which a copy or move keeps its state in the marker of a folder. */
    public static final String MARKER = "MARKER";

    public Write with(WriteOptions others) {
        return new Write(requester, key, kind, others, change);
    }

    public Write with(Change other) {
        return new Write(requester, key, kind, options, other);
    }

    public Write with(Conditions conditions) {
        return new Write(requester, key, kind, options.with(conditions), change);
    }

    /** What the write does to the value. */
    public sealed interface Change {}

    /** Stores a value that fits into one record. */
    public record Put(Body body) implements Change {}

    /** Stores a large value. Its stream can be read only once. */
    public record Upload(Content content) implements Change {}

    /** Computes the value from the current one. If it keeps the expiry, the TTL applies only to a new key. */
    public record Apply(Mutation.Function function, boolean keepsExpiry) implements Change {}

    /** Removes the value. */
    public record Delete() implements Change {}
}
