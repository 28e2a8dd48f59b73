package io.kadmos.dht.register;

/** Whether a keyed write has been applied, as a linearizable read has found it (protocol.md R11, R19). */
public sealed interface WriteSearch {

    /** The key's write history or an idempotency record has the write. */
    record Found() implements WriteSearch {}

    /** The write was not applied when the search began. An attempt that is in progress may still apply it. */
    record Absent() implements WriteSearch {}

    /** A read has failed. */
    record Failed(FailureCause reason) implements WriteSearch {}
}
