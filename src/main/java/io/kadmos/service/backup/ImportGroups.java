package io.kadmos.service.backup;

import java.util.ArrayList;
import java.util.List;

import io.kadmos.service.backup.BackupLine.Entry;

/**
 * Collects the small keys of an import into groups (protocol.md R37).
 *
 * <p>
 * A group helps only if its keys are new, and all their replicas understand groups. Otherwise it costs each key one
 * more request. While groups create less than half of their keys, most keys are therefore written singly, and only an
 * occasional group tests whether that has changed. For one thread.
 */
final class ImportGroups {

    /** As many as one message can carry. */
    private static final int MAX_KEYS = 256;
    /** A group is complete at this size. With one more value, it still fits into one message. */
    private static final int MAX_BYTES = 256 << 10;
    private static final int MAX_VALUE_BYTES = 32 << 10;
    /** The memory of a key besides its name and its value. */
    private static final int KEY_BYTES = 1 << 10;
    private static final int KEYS_BETWEEN_TESTS = 16 * MAX_KEYS;

    private List<Entry> entries = new ArrayList<>();
    private int bytes;
    private int singleKeysLeft;
    private boolean areHelping = true;

    /** Some keys, and the memory that their writes take. */
    record Group(List<Entry> entries, int bytes) {}

    /** Adds a key to the open group, and returns true, unless the key must be written singly. */
    boolean offer(Entry entry) {
        if (entry.body().value().length() > MAX_VALUE_BYTES) {
            return false;
        }
        if (singleKeysLeft > 0) {
            singleKeysLeft--;
            return false;
        }
        entries.add(entry);
        bytes += entry.key().length() + entry.body().value().length();
        return true;
    }

    boolean isComplete() {
        return entries.size() == MAX_KEYS || bytes >= MAX_BYTES;
    }

    /** Removes the open group, which may be empty. */
    Group take() {
        Group group = new Group(entries, bytes + entries.size() * KEY_BYTES);
        entries = new ArrayList<>();
        bytes = 0;
        singleKeysLeft = areHelping ? 0 : KEYS_BETWEEN_TESTS;
        return group;
    }

    /** Records how many of its keys a group has created. */
    void ended(int keys, int created) {
        areHelping = 2 * created >= keys;
        if (areHelping) {
            singleKeysLeft = 0;
        }
    }
}
