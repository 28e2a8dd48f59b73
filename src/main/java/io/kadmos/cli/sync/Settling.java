package io.kadmos.cli.sync;

import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

import io.kadmos.cli.sync.SyncSide.State;

/**
 * Decides when a follower applies the state of its prefix, so that it skips the states between the steps of a release
 * or a deletion. It compares reads, and does not trust a pause in the events, because the stream of a failing node is
 * silent too. Times are those of a monotonic clock.
 */
final class Settling {

    /** Longer than a pause of one second together with the request that ends it. */
    private static final Duration QUIET = Duration.ofMillis(1_200);
    private static final Duration MAX_DELAY = Duration.ofSeconds(10);
    private static final Duration MAX_DELAY_IN_DELETION = Duration.ofSeconds(20);

    private @Nullable Map<String, String> versions;
    private boolean isChanging;
    private Duration changedAt = Duration.ZERO;
    private Duration readAt = Duration.ZERO;
    /** How long the state has kept changing. An outage does not count, because it shows no changes. */
    private Duration delay = Duration.ZERO;
    /** The names that have vanished within {@link #QUIET}, each with the time. */
    private final Map<String, Duration> removed = new HashMap<>();

    /** Takes a read with its start and end, and returns how long its state must still last; zero to apply it now. */
    Duration waitAfter(State state, Duration began, Duration ended) {
        Map<String, String> read = new HashMap<>();
        state.items().forEach((name, item) -> read.put(name, item.version()));
        delay = isChanging
                ? delay.plus(Collections.min(List.of(ended.minus(readAt), QUIET.multipliedBy(2))))
                : Duration.ZERO;
        if (!read.equals(versions)) {
            if (versions != null) {
                versions.keySet().forEach(name -> removed.put(name, ended));
            }
            versions = read;
            changedAt = ended;
        }
        readAt = ended;
        removed.keySet().removeAll(read.keySet());
        removed.values().removeIf(time -> began.minus(time).compareTo(QUIET) >= 0);
        isChanging = began.minus(changedAt).compareTo(QUIET) < 0;
        if (!isChanging || delay.compareTo(removed.isEmpty() ? MAX_DELAY : MAX_DELAY_IN_DELETION) >= 0) {
            return Duration.ZERO;
        }
        return Collections.max(List.of(changedAt.plus(QUIET).minus(ended), Duration.ofMillis(1)));
    }

    /** The directory has the state of the latest read. */
    void applied() {
        delay = Duration.ZERO;
    }
}
