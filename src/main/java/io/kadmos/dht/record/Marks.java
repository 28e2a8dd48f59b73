package io.kadmos.dht.record;

import java.time.Instant;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Facts about a value that are stored as the last parameters of its content type. A mark is therefore written
 * atomically with the value, and survives updates, backups and nodes of versions that do not know it. Stateless.
 */
public final class Marks {

    /** The value is a lock. Unlike other marks, this one is visible to clients. */
    public static final String LOCK = ";kadmos-lock=1";
    /** The value was written under a cache policy (protocol.md P2). */
    public static final String CACHE = ";kadmos-cache=1";

    /**
     * The form of {@link #CACHE} for an entry whose writer chose the TTL: an empty parameter comes first. Versions that
     * do not know it still evict the entry, and what they leave of its content type is a valid media type.
     */
    private static final String CACHE_WITH_OWN_TTL = "; " + CACHE;
    /** Precedes {@link #LOCK}, and names one acquisition of the lock. */
    private static final String LEASE = ";kadmos-lease=";
    private static final Pattern LEASED = Pattern.compile(LEASE + "([0-9a-f]{16})" + LOCK + "$");
    private static final String FILE_TIME = ";kadmos-mtime=";
    private static final Pattern SECONDS = Pattern.compile("-?[0-9]{1,11}");

    private Marks() {}

    /** The content type that clients see. */
    public static String visible(String stored) {
        return withoutFileTime(withoutCache(stored));
    }

    /** The content type of a copy, which keeps the file time but is neither a lock nor a cache entry. */
    public static String ofCopy(String stored) {
        return withoutLock(withoutCache(stored));
    }

    /** The content type of a lock with a lease, which has 16 hexadecimal digits. */
    public static String ofLeasedLock(String type, String lease) {
        return type + LEASE + lease + LOCK;
    }

    /** The lease of a lock that has one. */
    public static Optional<String> lease(String stored) {
        Matcher leased = LEASED.matcher(stored);
        return leased.find() ? Optional.of(leased.group(1)) : Optional.empty();
    }

    /** The content type of a lock that no lease can renew or release. */
    public static String withoutLease(String stored) {
        return LEASED.matcher(stored).replaceFirst(LOCK);
    }

    private static String withoutLock(String stored) {
        return stored.endsWith(LOCK) ? without(LOCK, withoutLease(stored)) : stored;
    }

    /** The content type of a cache entry. A type of the maximum length has no space to record an own TTL. */
    public static String ofCacheEntry(String stored, boolean hasOwnTtl) {
        String type = withoutCache(stored).stripTrailing();
        return type + (hasOwnTtl && type.length() + CACHE_WITH_OWN_TTL.length() <= Body.MAX_CONTENT_TYPE
                ? CACHE_WITH_OWN_TTL
                : CACHE);
    }

    /** Whether the expiry of a value came from a cache policy, and not from its writer. */
    public static boolean hasCacheExpiry(String stored) {
        return stored.endsWith(CACHE) && !stored.endsWith(CACHE_WITH_OWN_TTL);
    }

    /** The content type of a value that is no longer a cache entry. */
    public static String withoutCache(String stored) {
        return without(stored.endsWith(CACHE_WITH_OWN_TTL) ? CACHE_WITH_OWN_TTL : CACHE, stored);
    }

    /** Adds the modification time of a file, in seconds since 1970, to a content type without marks. */
    public static String withFileTime(String type, long seconds) {
        return type + FILE_TIME + seconds;
    }

    /** The modification time that a client stored with a file. */
    public static Optional<Instant> fileTime(String stored) {
        int start = stored.lastIndexOf(FILE_TIME);
        return start < 0
                ? Optional.empty()
                : Optional.of(withoutCache(stored).substring(start + FILE_TIME.length()))
                        .filter(SECONDS.asMatchPredicate()).map(Long::parseLong).map(Instant::ofEpochSecond);
    }

    /** The content type after an update has changed the value, and with it the file time. */
    public static String withoutFileTime(String stored) {
        return fileTime(stored).isEmpty()
                ? stored
                : stored.substring(0, stored.lastIndexOf(FILE_TIME)) + stored.substring(withoutCache(stored).length());
    }

    /** The content type without any mark, so that a client cannot set one. */
    public static String removeAll(String type) {
        String rest = withoutLock(visible(type));
        return rest.length() == type.length() ? type : removeAll(rest.stripTrailing());
    }

    private static String without(String mark, String type) {
        return type.endsWith(mark) ? type.substring(0, type.length() - mark.length()) : type;
    }
}
