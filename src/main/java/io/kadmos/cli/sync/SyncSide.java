package io.kadmos.cli.sync;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** A directory or a prefix. Names are relative to it, and have slashes between their segments. */
interface SyncSide {

    /**
     * What a side holds.
     *
     * @param untouchable the names that are neither copied, replaced nor removed, each with what it is
     */
    record State(NavigableMap<String, SyncItem> items, NavigableMap<String, String> untouchable) {

        State() {
            this(new TreeMap<>(), new TreeMap<>());
        }
    }

    /** A name whose item must become another one. Null stands for an absent name. */
    record Change(String name, @Nullable SyncItem present, @Nullable SyncItem wanted) {

        String kind() {
            return wanted == null ? "removed" : present == null ? "added" : "changed";
        }
    }

    /** Reads the side as a source, which must be complete. */
    State readSource() throws IOException;

    /** Reads the side as a destination, which may be missing. */
    State readDestination() throws IOException;

    /** The names whose changes the side refuses, each with the reason. */
    Map<String, String> refusals(List<Change> changes, State present);

    /** The limit that keeps the changes from being applied, if there is one. */
    default Optional<String> exceededLimit(List<Change> changes) {
        return Optional.empty();
    }

    /** Applies changes on the condition that their names are unchanged. Returns the version of each written name. */
    Map<String, String> apply(List<Change> changes) throws IOException;
}
