package io.kadmos.model;

import java.time.Instant;
import java.util.Map;

/**
 * A value in the model.
 *
 * @param type the stored content type
 * @param origin what the model knows from the request that wrote the value
 */
record Value(String content, String type, String encoding, String version, Instant expiresAt, Origin origin) {

    /** What each key counts for in addition to its name and its value. */
    private static final int OVERHEAD = 128;

    /**
     * The facts that the store is not trusted with.
     *
     * @param isCached whether the value was written under a cache policy, which may therefore evict it
     * @param hasCacheExpiry whether the expiry came from a cache, and not from the writer
     * @param isLost whether the value has lost a chunk
     */
    record Origin(boolean isLock, boolean isCached, boolean hasCacheExpiry, boolean isLost) {

        static final Origin PLAIN = new Origin(false, false, false, false);

        Origin lost() {
            return new Origin(isLock, isCached, hasCacheExpiry, true);
        }
    }

    Value with(Origin other) {
        return new Value(content, type, encoding, version, expiresAt, other);
    }

    /** What the writer has sent. */
    Label label() {
        return new Label(type, encoding).withoutMarks();
    }

    /** Whether this is the marker of a folder whose COPY or MOVE has not finished. */
    boolean isUnfinishedMarker() {
        return type.contains(";from=") || type.contains(";to=");
    }

    static long size(String key, Value value) {
        return value == null ? 0 : size(key, value.content.length());
    }

    static long size(String key, int length) {
        return (long) key.length() + length + OVERHEAD;
    }

    static long usage(Map<String, Value> keys, String prefix) {
        return keys.entrySet().stream().filter(each -> each.getKey().startsWith(prefix))
                .mapToLong(each -> size(each.getKey(), each.getValue())).sum();
    }

    @Override
    public String toString() {
        return "'" + content.strip().replaceAll(" +", " ") + "' (" + content.length() + " bytes, "
                + new Label(type, encoding)
                + (expiresAt == null ? "" : ", expires " + expiresAt) + ")";
    }
}
