package io.kadmos.dht.register.large;

/** Mutant: an upload commits although a chunk is not stored. */
final class CommitBeforeChunksMutant {

    private CommitBeforeChunksMutant() {}

    static boolean isComplete(UploadRun upload) {
        return true;
    }
}
