package io.kadmos.dht.storage;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

import io.kadmos.dht.runtime.Disk;
import io.kadmos.dht.runtime.Disk.Bounds;
import io.kadmos.dht.runtime.Disk.Scanned;

/**
 * The ranges of a disk that could not be read. Each is retried periodically until it is readable. A temporary error
 * passes, and a corrupt row is rewritten from other replicas, but a failed part of a disk stays unreadable. Event loop
 * only.
 */
final class UnreadableRanges {

    /** Tracking more ranges would add no information. */
    private static final int MAX_RANGES = 16;

    private final Disk disk;
    private final List<Range> ranges = new ArrayList<>();

    /** A range, and the second in which reading it first failed. */
    @SuppressWarnings("ArrayRecordComponent")
    private record Range(byte[] from, byte[] to, Bounds bounds, long since) {}

    UnreadableRanges(Disk disk) {
        this.disk = disk;
    }

    /** Records a range that could not be read. */
    void add(byte[] from, byte[] to, Bounds bounds, long second) {
        if (ranges.size() < MAX_RANGES && ranges.stream().noneMatch(known -> Arrays.equals(known.from(), from))) {
            ranges.add(new Range(from, to, bounds, second));
        }
    }

    /** Retries all ranges, and removes those that are readable. */
    void readAgain() {
        for (Range range : List.copyOf(ranges)) {
            disk.scan(range.from(), range.to(), range.bounds(), scanned -> {
                if (scanned instanceof Scanned.Entries) {
                    ranges.remove(range);
                }
            });
        }
    }

    /** Whether a range has been unreadable since this second or earlier. */
    boolean hasOneSince(long second) {
        return ranges.stream().anyMatch(range -> range.since() <= second);
    }
}
