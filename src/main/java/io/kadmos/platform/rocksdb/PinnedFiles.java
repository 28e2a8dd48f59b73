package io.kadmos.platform.rocksdb;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

import io.kadmos.platform.rocksdb.ValueFiles.Reference;

/**
 * Defers the deletion of the {@link ValueFiles} that a snapshot refers to. A file that was both written and replaced
 * after a snapshot is deleted at once, so a snapshot keeps at most one file for each key. Thread-safe.
 */
final class PinnedFiles {

    private final Consumer<Reference> delete;
    /** Oldest first. */
    private final List<Pin> pins = new ArrayList<>();

    /** The files of one snapshot: those with a lower number than the write sequence number at which it was taken. */
    static final class Pin {

        private final long edits;
        /** The replaced files that this snapshot needs, and no newer one does. */
        private final List<Reference> kept = new ArrayList<>();

        private Pin(long edits) {
            this.edits = edits;
        }
    }

    PinnedFiles(Consumer<Reference> delete) {
        this.delete = delete;
    }

    /** Keeps the files that exist at this write sequence number. No commit may run meanwhile. */
    synchronized Pin pin(long edits) {
        pins.add(new Pin(edits));
        return pins.getLast();
    }

    /** Deletes a file that has just been replaced, unless a snapshot needs it. */
    void deleteWhenUnused(Reference file) {
        if (!keepInNewest(file)) {
            delete.accept(file);
        }
    }

    /** Deletes the files that only this snapshot needed. */
    void unpin(Pin pin) {
        remove(pin).forEach(delete);
    }

    private synchronized boolean keepInNewest(Reference file) {
        return keepBefore(pins.size(), file);
    }

    private synchronized List<Reference> remove(Pin pin) {
        int place = pins.indexOf(pin);
        pins.remove(place);
        pin.kept.removeIf(file -> keepBefore(place, file));
        return pin.kept;
    }

    private boolean keepBefore(int place, Reference file) {
        return place > 0 && file.number() < pins.get(place - 1).edits && pins.get(place - 1).kept.add(file);
    }
}
