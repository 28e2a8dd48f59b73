package io.kadmos.dht.record;

/**
 * Facts about a value that are stored as the last parameters of its content type. A mark is therefore written
 * atomically with the value, and survives updates, backups and nodes of versions that do not know it. Stateless.
 */
public final class Marks {

    /** The value is a lock. Unlike other marks, this one is visible to clients. */
    public static final String LOCK = ";kadmos-lock=1";
    /** The value was written under a cache policy (protocol.md P2). */
    public static final String CACHE = ";kadmos-cache=1";

    private Marks() {}

    /** The content type that clients see. */
    public static String visible(String stored) {
        return without(CACHE, stored);
    }

    /** The content type without any mark, so that a client cannot set one. */
    public static String removeAll(String type) {
        String rest = without(LOCK, visible(type));
        return rest.length() == type.length() ? type : removeAll(rest);
    }

    private static String without(String mark, String type) {
        return type.endsWith(mark) ? type.substring(0, type.length() - mark.length()) : type;
    }
}
