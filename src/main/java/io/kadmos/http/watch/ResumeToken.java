package io.kadmos.http.watch;

import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.random.RandomGenerator;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;

import io.kadmos.dht.id.Id;
import io.kadmos.dht.register.WatchHandle;
import io.kadmos.problem.Problem;
import io.kadmos.problem.Problem.Kind;

/**
 * Converts between resume positions and the event IDs of one cluster. An ID is opaque to clients: "1-" and an HLC
 * timestamp as 16 hexadecimal digits.
 *
 * <p>The cluster is encoded in the timestamp itself.
 * Resuming from an earlier position is always safe, because it only repeats
 * events. A position is therefore rounded down, by at most 1,024 ms, until its low 26 bits equal the cluster's tag:
 *
 * <pre>
 * bits 25-16  (milliseconds)  hash of the cluster ID
 * bits 15-6   (HLC counter)   constant marker
 * bits 5-0    (HLC counter)   hash of the cluster ID
 * </pre>
 *
 * <p>One pair of clusters in 65,536
 * has the same tag.
 *
 * <p>During a catch-up, an ID may refer to a point in a catch-up record instead (see {@link EventIds}). Such an ID
 * is still a timestamp before the position, by at most 5,120 ms. Another cluster does
 * not have the record, which makes a tag unnecessary:
 *
 * <pre>
 * bits 25-16, 13-7  random
 * bits 15-14        set, which they are in no tag
 * bits 6-0          index of the point
 * </pre>
 */
final class ResumeToken {

    /** The most points that the IDs of one record can name. */
    static final int POINTS = 128;

    private static final Pattern FORM = Pattern.compile("1-[0-9a-f]{16}");
    private static final int PREFIX_LENGTH = 2;
    private static final long TAG_MASK = (1 << 26) - 1;
    private static final long MARKER_MASK = 0xffc0;
    private static final long MARKER = 0xb580;
    private static final long RECORD_MARKER = 0xc000;
    /** Many clients may catch up from one position, and each of their records needs its own number. */
    private static final long RECORD_NUMBERS_SPAN = 4 * (TAG_MASK + 1);

    private final long tag;

    /** The IDs of this cluster. */
    ResumeToken(Id cluster) {
        CRC32C hash = new CRC32C();
        hash.update(cluster.hex().getBytes(StandardCharsets.US_ASCII));
        tag = (hash.getValue() & TAG_MASK & ~MARKER_MASK) | MARKER;
    }

    /** The event ID of a position. A position that was parsed from an ID of this cluster yields the same ID. */
    String of(long position) {
        long rounded = position - ((position - tag) & TAG_MASK);
        return "1-" + HexFormat.of().toHexDigits(rounded > WatchHandle.NOW ? rounded : position);
    }

    /** A random number for a record of a catch-up from a position. It is the ID of the record's first point. */
    static long recordNumber(long position, RandomGenerator random) {
        long earlier = (position & ~TAG_MASK) - 1 - random.nextLong(RECORD_NUMBERS_SPAN);
        return (earlier | RECORD_MARKER) & -POINTS;
    }

    /** The event ID of a point of a record. */
    static String ofRecord(long number, int index) {
        return "1-" + HexFormat.of().toHexDigits(number + index);
    }

    /** Whether a parsed ID names a point of a record. */
    static boolean refersToRecord(long id) {
        return (id & RECORD_MARKER) == RECORD_MARKER;
    }

    /** The index of the point that a parsed ID names. */
    static int indexOf(long id) {
        return (int) (id & (POINTS - 1));
    }

    /** Whether a parsed position carries the tag of another cluster. */
    boolean isForeign(long position) {
        return (position & MARKER_MASK) == MARKER && (position & TAG_MASK) != tag;
    }

    /**
     * The position of an event ID.
     *
     * @throws Problem if the text is not an event ID
     */
    static long parse(String text) {
        long position = FORM.matcher(text).matches()
                ? HexFormat.fromHexDigitsToLong(text, PREFIX_LENGTH, text.length())
                : WatchHandle.NOW;
        if (position <= WatchHandle.NOW) {
            throw new Problem(Kind.BAD_REQUEST,
                    "\"Last-Event-ID\", \"lastEventId\" and \"since\" must be the ID of an event from a stream");
        }
        return position;
    }
}
