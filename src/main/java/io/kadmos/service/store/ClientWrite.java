package io.kadmos.service.store;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.record.Body;
import io.kadmos.dht.register.Conditions;
import io.kadmos.dht.register.Mutation;
import io.kadmos.service.api.Content;
import io.kadmos.service.api.Requester;
import io.kadmos.service.api.WriteOptions;
import io.kadmos.service.value.MergePatch;
import io.kadmos.service.value.ValueUpdate;

/** A client's write of one key. */
public record ClientWrite(Requester requester, Key key, Kind kind, WriteOptions options, Change change) {

    /**
     * What the client has asked for. The policies decide every kind except {@link #RENEW} and {@link #RELEASE}, because
     * no policy may end a lease. An import restores values as they were, without this class.
     */
    public enum Kind {

        PUT("PUT"), DELETE("DELETE"),
        // The atomic updates
        ADD("Add"), APPEND("Append"), TOUCH("Touch"), MERGE_PATCH("MergePatch"),
        // Locks, and the requests that name a lease
        LOCK("LOCK"), UNLOCK("UNLOCK"), RENEW("RENEW"), RELEASE("RELEASE"),
        /** A copy or move keeps its state in the marker of a folder. */
        MARKER("MARKER");

        private final String text;

        Kind(String text) {
            this.text = text;
        }

        /** The kind of an atomic update. */
        public static Kind of(ValueUpdate update) {
            return switch (update) {
                case ValueUpdate.Add _ -> ADD;
                case ValueUpdate.Append _ -> APPEND;
                case ValueUpdate.Touch _ -> TOUCH;
                case MergePatch _ -> MERGE_PATCH;
            };
        }

        /** The name in operation IDs. It never changes, because a retry may reach a node of another version. */
        String text() {
            return text;
        }
    }

    public ClientWrite with(WriteOptions others) {
        return new ClientWrite(requester, key, kind, others, change);
    }

    public ClientWrite with(Change other) {
        return new ClientWrite(requester, key, kind, options, other);
    }

    public ClientWrite with(Conditions conditions) {
        return new ClientWrite(requester, key, kind, options.with(conditions), change);
    }

    /** What the write does to the value. */
    public sealed interface Change {}

    /** Stores a value that fits into one record. */
    public record Put(Body body) implements Change {}

    /** Stores a large value. Its stream can be read only once. */
    public record Upload(Content content) implements Change {}

    /** Computes the value from the current one. */
    public record Apply(Mutation.Function function) implements Change {}

    /** Removes the value. */
    public record Delete() implements Change {}

    /** The same write for another requester. */
    public ClientWrite by(Requester other) {
        return new ClientWrite(other, key, kind, options, change);
    }
}
