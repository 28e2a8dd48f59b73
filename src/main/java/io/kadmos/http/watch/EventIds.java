package io.kadmos.http.watch;

import java.util.Base64;
import java.util.HexFormat;
import java.util.function.BooleanSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

import io.kadmos.dht.record.Bytes;
import io.kadmos.dht.register.ResumePoint;
import io.kadmos.problem.Problem;
import io.kadmos.problem.Problem.Kind;

/**
 * Converts between the resume points of one stream and its event IDs. Not thread-safe.
 *
 * <p>An ID begins with the position ({@link ResumeToken}), or with a {@link MirrorPosition}. A client whose streams are
 * cut must not begin its catch-up again each time, so during a catch-up the ID continues with its <i>progress</i>: a
 * dot, the position of the keys that have caught up, a hash of the watched keys, and the cursor in Base64
 * (protocol.md R22). The cursor lies among the watched keys, so it reveals no key that the client may not read.
 */
final class EventIds {

    /** Base64 of up to the longest key, so without a last group of one character. */
    private static final Pattern PROGRESS = Pattern
            .compile("\\.([0-7][0-9a-f]{15})([0-9a-f]{8})((?:[\\w-]{4}){0,170}(?:[\\w-]{2,3})?)$");

    private final ResumeToken tokens;
    private final int scope;
    private final BooleanSupplier allNodesReadProgress;
    /** The catch-up for which {@link #sendsProgress} was decided. */
    private long decidedFor;
    private boolean sendsProgress;

    /**
     * The IDs of a new stream.
     *
     * @param scope a hash of the watched keys
     * @param allNodesReadProgress false while the client may reconnect to a node that rejects such an ID; may block
     */
    EventIds(ResumeToken tokens, int scope, BooleanSupplier allNodesReadProgress) {
        this.tokens = tokens;
        this.scope = scope;
        this.allNodesReadProgress = allNodesReadProgress;
    }

    /** The first part of an ID, which has the position. */
    static String withoutProgress(String id) {
        return PROGRESS.matcher(id).replaceFirst("");
    }

    /**
     * The resume point of an event ID. Progress in other keys, as after a change of permissions, is ignored.
     *
     * @param position parsed from the first part of the ID
     * @throws Problem if the ID belongs to another cluster
     */
    ResumePoint resume(long position, String id) {
        if (tokens.isForeign(position)) {
            throw new Problem(Kind.TOO_OLD, "the event ID was issued by another cluster; reconnect without it,"
                    + " then list the keys");
        }
        Matcher progress = PROGRESS.matcher(id);
        if (!progress.find() || HexFormat.fromHexDigits(progress.group(2)) != scope) {
            return ResumePoint.at(position);
        }
        return new ResumePoint(position, Bytes.wrap(Base64.getUrlDecoder().decode(progress.group(3))),
                Math.max(position, HexFormat.fromHexDigitsToLong(progress.group(1))));
    }

    /**
     * The ID of a point that the stream has reached.
     *
     * @param mirror null unless the client asked for the current keys
     */
    String of(ResumePoint point, @Nullable MirrorPosition mirror) {
        String position = tokens.of(point.position());
        return (mirror == null ? position : mirror.id(position)) + progress(point);
    }

    private String progress(ResumePoint point) {
        if (!point.hasProgress()) {
            return "";
        }
        if (decidedFor != point.reached()) {
            decidedFor = point.reached();
            sendsProgress = allNodesReadProgress.getAsBoolean();
        }
        return sendsProgress
                ? "." + HexFormat.of().toHexDigits(point.reached()) + HexFormat.of().toHexDigits(scope)
                        + Base64.getUrlEncoder().withoutPadding().encodeToString(point.cursor().array())
                : "";
    }
}
