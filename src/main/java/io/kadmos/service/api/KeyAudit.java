package io.kadmos.service.api;

import java.util.Optional;

import io.kadmos.access.Principal;
import io.kadmos.dht.id.Key;
import io.kadmos.dht.record.Version;
import io.kadmos.dht.register.Applied;
import io.kadmos.problem.Problem;

/** Receives the result of each operation on a key that a request causes. Called from any thread; must not block. */
public interface KeyAudit {

    /** For a node without an audit log, and for its own work. */
    KeyAudit NONE = (_, _, _, _) -> {};

    /** What became of an operation. */
    sealed interface Result {}

    /** A write was applied. */
    record Changed(Applied applied) implements Result {}

    /** A write succeeded without a change, because a write-once key already had its bytes. */
    record Unchanged(Version version) implements Result {}

    /** A read returned this version, or found no value. */
    record Found(Optional<Version> version) implements Result {}

    /** The operation was denied, was not applied, or has an unknown outcome. */
    record Failed(Problem problem) implements Result {}

    /** Reports an operation by the HTTP method that it corresponds to. */
    void ended(Principal principal, String operation, Key key, Result result);
}
