package io.kadmos.http.watch;

import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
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
 * <p>The cluster is encoded in the timestamp itself. Resuming from an earlier position is always safe, because it only
 * repeats events. A position is therefore rounded down, by at most 1,024 ms, until its low 26 bits equal the cluster's
 * tag:
 *
 * <pre>
 * bits 25-16  (milliseconds)  hash of the cluster ID
 * bits 15-6   (HLC counter)   constant marker
 * bits 5-0    (HLC counter)   hash of the cluster ID
 * </pre>
 *
 * <p>One pair of clusters in 65,536 has the same tag.
 */
final class ResumeToken {

    private static final Pattern FORM = Pattern.compile("1-[0-9a-f]{16}");
    private static final int PREFIX_LENGTH = 2;
    private static final long TAG_MASK = (1 << 26) - 1;
    private static final long MARKER_MASK = 0xffc0;
    private static final long MARKER = 0xb580;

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
