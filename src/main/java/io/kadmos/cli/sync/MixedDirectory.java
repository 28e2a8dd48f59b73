package io.kadmos.cli.sync;

import java.util.List;

import io.kadmos.client.internal.ClientFailure;

/** A sync has failed after it had changed some files of a directory, and before it had changed all. */
final class MixedDirectory extends ClientFailure {

    private static final long serialVersionUID = 1;

    MixedDirectory(String cause, List<String> written, List<String> removed) {
        super(cause + ". The directory is now mixed, until a sync succeeds."
                + (written.isEmpty() ? "" : " These files are new: " + Synchronizer.some(written) + ".")
                + (removed.isEmpty() ? "" : " These files are removed: " + Synchronizer.some(removed) + "."));
    }
}
