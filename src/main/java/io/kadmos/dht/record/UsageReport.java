package io.kadmos.dht.record;

import java.util.List;

/**
 * What a node reports about its prefix policies (protocol.md P1). Immutable and thread-safe.
 *
 * @param policies the hash of the node's policies; 0 if it has none
 * @param slots the number of slots that the figures cover; 0 until the node has counted its rows
 * @param prefixes in the order of the policies
 * @param isInReserve whether the node's free space is within the cache reserve, so that caches must not grow
 * @param needsEviction whether live data leaves so little space that caches must shrink
 * @param refusing one bit for each prefix whose quota has recently refused a write through the node
 */
public record UsageReport(long policies, int slots, List<PrefixUsage> prefixes, boolean isInReserve,
        boolean needsEviction, int refusing) {

    public static final int MAX_PREFIXES = 32;
    /** The report of a node without policies. */
    public static final UsageReport NONE = new UsageReport(0, 0, List.of(), false, false);

    /** A report without refusals. */
    public UsageReport(long policies, int slots, List<PrefixUsage> prefixes, boolean isInReserve,
            boolean needsEviction) {
        this(policies, slots, prefixes, isInReserve, needsEviction, 0);
    }

    /** Copies the list and checks the bounds. */
    public UsageReport {
        prefixes = List.copyOf(prefixes);
        if (slots < 0 || slots > SlotSpace.MAX_COUNT || prefixes.size() > MAX_PREFIXES) {
            throw new IllegalArgumentException("invalid usage: " + slots + " slots, " + prefixes.size() + " prefixes");
        }
    }

    /** This report with other refusals. */
    public UsageReport withRefusing(int bits) {
        return new UsageReport(policies, slots, prefixes, isInReserve, needsEviction, bits);
    }
}
