package io.kadmos.service.policy;

import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.util.PatternMatchUtils;

import io.kadmos.dht.id.Key;

/**
 * The rules for the keys with one prefix. Immutable.
 *
 * @param cacheBytes 0 if the prefix is not a cache
 * @param quotaBytes 0 for no quota
 * @param writeOnceExcept the patterns of the names that stay writable; null if the prefix is not write-once
 * @param history also set for the history prefix itself
 */
public record Policy(String prefix, long cacheBytes, long quotaBytes, @Nullable List<String> writeOnceExcept,
        @Nullable History history, @Nullable Duration defaultTtl) {

    /** Where replaced values are archived, for how long, and up to which size; 0 for any size. */
    public record History(String prefix, Duration keep, long maxBytes) {}

    public boolean isCache() {
        return cacheBytes > 0;
    }

    /** Whether this prefix holds the history of another. */
    public boolean isArchive() {
        return history != null && history.prefix.equals(prefix);
    }

    boolean isWriteOnce(Key key) {
        String name = key.text().substring(key.text().lastIndexOf('/') + 1);
        return writeOnceExcept != null
                && writeOnceExcept.stream().noneMatch(pattern -> PatternMatchUtils.simpleMatch(pattern, name));
    }

    /** Whether this policy archives the values that writes replace. */
    boolean keepsHistory() {
        return history != null && !isArchive();
    }

    /** The cache size, the quota or the size of an archive; 0 if there is none. */
    public long limitBytes() {
        return history != null && isArchive() ? history.maxBytes : Math.max(cacheBytes, quotaBytes);
    }

    /** The names of the options that apply, for reports. */
    public List<String> options() {
        if (history != null) {
            return List.of(isArchive() ? "archive" : "history");
        }
        return isCache()
                ? List.of("cache")
                : Stream.of(quotaBytes > 0 ? "quota" : "", writeOnceExcept != null ? "write-once" : "",
                        defaultTtl != null ? "default-ttl" : "").filter(name -> !name.isEmpty()).toList();
    }
}
