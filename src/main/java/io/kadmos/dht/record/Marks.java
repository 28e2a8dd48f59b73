package io.kadmos.dht.record;

import java.time.Instant;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A stored content type: the media type that a client sent, and the facts about the value that follow it as further
 * parameters. A mark is therefore written atomically with the value, and survives updates, backups and nodes of
 * versions that do not know it. Every text can be parsed, and prints back unchanged. Immutable.
 *
 * @param previous in a history, the write that came before the one that this value records (protocol.md P5)
 * @param fileSeconds the modification time of a file in seconds since 1970, as it is stored; a lock has none
 */
public record Marks(String mediaType, @Nullable String previous, @Nullable String fileSeconds, Role role) {

    private static final String PREVIOUS = ";kadmos-prev=";
    private static final String FILE_TIME = ";kadmos-mtime=";
    private static final String CACHE = ";kadmos-cache=1";
    /**
     * An empty parameter comes first. Versions that do not know it still evict the entry, and what they leave of its
     * content type is a valid media type.
     */
    private static final String CACHE_WITH_OWN_TTL = "; " + CACHE;
    private static final String LEASE = ";kadmos-lease=";
    private static final String LOCK = ";kadmos-lock=1";
    private static final Pattern SECONDS = Pattern.compile("-?[0-9]{1,11}");
    private static final Pattern LINK = Pattern.compile("none|[0-9a-f]{16}");
    private static final Pattern LEASE_DIGITS = Pattern.compile("[0-9a-f]{16}");

    /** How the policies treat a value. */
    public sealed interface Role {}

    /** An ordinary value. */
    public record Plain() implements Role {}

    /** Written under a cache policy (protocol.md P2), with the TTL of its writer or that of the cache. */
    public record CacheEntry(boolean hasOwnTtl) implements Role {}

    /** Created by LOCK. Unlike other marks, a lock and its lease are visible to clients. */
    public record Lock(@Nullable String lease) implements Role {}

    /** Splits a stored content type. */
    public static Marks parse(String stored) {
        if (stored.endsWith(LOCK)) {
            String rest = without(LOCK, stored);
            String lease = lastParameter(rest, LEASE, LEASE_DIGITS);
            return new Marks(lease == null ? rest : without(LEASE + lease, rest), null, null, new Lock(lease));
        }
        Role role = stored.endsWith(CACHE) ? new CacheEntry(stored.endsWith(CACHE_WITH_OWN_TTL)) : new Plain();
        String rest = without(suffix(role), stored);
        String seconds = lastParameter(rest, FILE_TIME, SECONDS);
        String linked = seconds == null ? rest : without(FILE_TIME + seconds, rest);
        String previous = lastParameter(linked, PREVIOUS, LINK);
        return new Marks(previous == null ? linked : without(PREVIOUS + previous, linked), previous, seconds, role);
    }

    /** The media type without any mark, so that a client cannot set one. */
    public static String removeAll(String type) {
        String rest = parse(parse(type).mediaType + LOCK).mediaType; // LOCK would turn a bare lease into a mark
        return rest.length() == type.length() ? type : removeAll(rest.stripTrailing());
    }

    /** Whether a record holds a lock. A manifest never does, because LOCK stores no large value. */
    public static boolean isLock(Body body) {
        return parse(body.contentType()).isLock();
    }

    public boolean isLock() {
        return role instanceof Lock;
    }

    /** Whether a text has the form of a lease. */
    public static boolean isLease(String text) {
        return LEASE_DIGITS.matcher(text).matches();
    }

    /** The content type to store. */
    public String stored() {
        return mediaType + (previous == null ? "" : PREVIOUS + previous)
                + (fileSeconds == null ? "" : FILE_TIME + fileSeconds) + suffix(role);
    }

    /** The content type that clients see. */
    public String visible() {
        return isLock() ? stored() : mediaType;
    }

    /** The longest media type that can be stored with these marks. */
    public int maxMediaTypeLength() {
        return Body.MAX_CONTENT_TYPE - (isLock() ? 1 : 0) - (stored().length() - mediaType.length());
    }

    /** Whether the media type leaves space for the marks. */
    public boolean fits() {
        return mediaType.length() <= maxMediaTypeLength();
    }

    public boolean isCacheEntry() {
        return role instanceof CacheEntry;
    }

    /** Whether the expiry of the value came from a cache policy, and not from its writer. */
    public boolean hasCacheExpiry() {
        return role instanceof CacheEntry(boolean hasOwnTtl) && !hasOwnTtl;
    }

    /** The lease of a lock that has one. */
    public Optional<String> lease() {
        return role instanceof Lock lock ? Optional.ofNullable(lock.lease) : Optional.empty();
    }

    /** Whether the value is the lock that was acquired with this lease. */
    public boolean holdsLease(String lease) {
        return role instanceof Lock lock && lease.equals(lock.lease);
    }

    /** The modification time that a client stored with a file. */
    public Optional<Instant> fileTime() {
        return Optional.ofNullable(fileSeconds).map(Long::parseLong).map(Instant::ofEpochSecond);
    }

    public Marks withFileTime(long seconds) {
        return new Marks(mediaType, previous, Long.toString(seconds), role);
    }

    /** The marks after an update has changed the value, and with it the file time. */
    public Marks withoutFileTime() {
        return new Marks(mediaType, previous, null, role);
    }

    /** These marks with a link to the previous write, if the media type leaves space for it. */
    public Marks after(@Nullable String write) {
        Marks linked = new Marks(mediaType, write, fileSeconds, role);
        return linked.fits() ? linked : this;
    }

    public Marks asLock(@Nullable String lease) {
        return new Marks(mediaType, null, null, new Lock(lease));
    }

    /** The same marks, except that no lease can renew or release a lock. */
    public Marks withoutLease() {
        return isLock() ? asLock(null) : this;
    }

    /** The marks of a cache entry. A media type of the maximum length leaves no space to record an own TTL. */
    public Marks asCacheEntry(CacheEntry entry) {
        // White space after a semicolon would look like the empty parameter.
        Marks marks = new Marks(fileSeconds == null ? mediaType.stripTrailing() : mediaType, null, fileSeconds, entry);
        return marks.fits() ? marks : new Marks(marks.mediaType, null, fileSeconds, new CacheEntry(false));
    }

    /**
     * The marks of a value that keeps its file time, but has no link, and is neither a lock nor a cache entry. An
     * import can store one mark behind another, so the rest is parsed again.
     */
    public Marks asPlain() {
        return role instanceof Plain && previous == null
                ? this
                : parse(new Marks(mediaType, null, fileSeconds, new Plain()).stored()).asPlain();
    }

    private static String suffix(Role role) {
        return switch (role) {
            case Plain() -> "";
            case CacheEntry(boolean hasOwnTtl) -> hasOwnTtl ? CACHE_WITH_OWN_TTL : CACHE;
            case Lock(var lease) -> lease == null ? LOCK : LEASE + lease + LOCK;
        };
    }

    /** The value of the last parameter, if it has this name and form. */
    private static @Nullable String lastParameter(String type, String name, Pattern form) {
        int start = type.lastIndexOf(name);
        if (start < 0) {
            return null;
        }
        String value = type.substring(start + name.length());
        return form.matcher(value).matches() ? value : null;
    }

    private static String without(String suffix, String type) {
        return type.substring(0, type.length() - suffix.length());
    }
}
