package io.kadmos.http.watch;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.IntFunction;

import io.kadmos.dht.record.Bytes;
import io.kadmos.dht.register.ResumePoint;
import io.kadmos.problem.Outcomes;
import io.kadmos.problem.Problem;
import io.kadmos.problem.Problem.Kind;
import io.kadmos.service.CatchUpStore;

/**
 * Converts between the resume points of one stream and its event IDs. Not thread-safe; blocks.
 *
 * <p><b>Problem.</b> A client whose streams are cut must not begin its catch-up again each time, so an ID must include
 * the cursor, which is a key. But an ID has only 64 bits.
 *
 * <p><b>Approach.</b> The stream stores the cursors of the events that it is about to send in a catch-up record, and an
 * ID refers to one of them (see {@link ResumeToken}). A stored point is only a description: it becomes true for a
 * client when the stream has reached it, and only then is its ID sent. Any earlier point is safe as well. So a record
 * may omit points, and a stream that cannot store one sends the IDs of earlier points.
 */
final class EventIds {

    /** A catch-up with fewer events is cheaper to repeat than to record. Most catch-ups are that short. */
    static final int MIN_EVENTS = 8;
    /** The most events that one record spans. It then has the cursor of every eighth. */
    private static final int MAX_EVENTS = 8 * ResumeToken.POINTS;

    private final ResumeToken tokens;
    private final CatchUpStore records;
    private final int scope;
    /** The number and the points of the latest record. */
    private long number;
    private List<ResumePoint> stored = List.of();
    private ResumePoint previous = ResumePoint.NOW;
    /** The points with progress that this stream has reached, and those of them that are after the stored ones. */
    private long reached;
    private int unrecorded;
    /** After a failure, no record is written until this many points have been reached. */
    private long retryAt;

    /** @param scope a hash of the watched keys */
    EventIds(ResumeToken tokens, CatchUpStore records, int scope) {
        this.tokens = tokens;
        this.records = records;
        this.scope = scope;
    }

    /**
     * The resume point of a parsed event ID. Progress in other keys, as after a change of permissions, is ignored.
     * So is a corrupt record, which would otherwise reject its client until an operator discards the record.
     *
     * @throws Problem if the ID belongs to another cluster, or its record has expired or cannot be read now
     */
    ResumePoint resume(long id) {
        if (tokens.isForeign(id)) {
            throw new Problem(Kind.TOO_OLD, "the event ID was issued by another cluster; reconnect without it,"
                    + " then list the keys");
        }
        if (!ResumeToken.refersToRecord(id)) {
            return ResumePoint.at(id);
        }
        int index = ResumeToken.indexOf(id);
        Optional<Bytes> content;
        try {
            content = records.read(id - index);
        } catch (Problem problem) {
            if (!Outcomes.isCorruption(problem)) {
                throw problem;
            }
            return ResumePoint.at(id); // the record is this cluster's, and its ID is an earlier position
        }
        Checkpoints found = content.map(Checkpoints::decode).filter(each -> index < each.points().size())
                .orElseThrow(() -> new Problem(Kind.TOO_OLD, "the event ID is expired, or was issued by another"
                        + " cluster; reconnect without it, then list the keys"));
        if (found.scope() != scope) {
            return ResumePoint.at(found.points().get(index).position());
        }
        number = id - index;
        stored = found.points();
        return stored.get(index);
    }

    /**
     * The ID of a point that the stream has reached. Stores a record if it is worth a write.
     *
     * @param upcoming returns up to a number of the points that the stream will probably reach next
     */
    String advanceTo(ResumePoint point, IntFunction<List<ResumePoint>> upcoming) throws InterruptedException {
        if (point.hasProgress() && !point.equals(previous)) {
            previous = point;
            reached++;
            if (!isRecorded(point) && reached >= retryAt) {
                // The gaps between the cursors grow with the stream, so a client repeats under 1% of it.
                List<ResumePoint> next = upcoming.apply(Math.clamp(reached, ResumeToken.POINTS, MAX_EVENTS) - 1)
                        .stream().filter(each -> each.covers(point) && !each.equals(point)).distinct().toList();
                if (++unrecorded + next.size() >= MIN_EVENTS) {
                    store(point, next);
                }
            }
        }
        return idOf(point);
    }

    /** The ID of a heartbeat. Stores any progress, because a catch-up can pass many keys without an event. */
    String advanceWhileIdle(ResumePoint point) throws InterruptedException {
        if (point.hasProgress() && !isRecorded(point)) {
            store(point, List.of());
        }
        return idOf(point);
    }

    private boolean isRecorded(ResumePoint point) {
        return !stored.isEmpty() && stored.getLast().covers(point);
    }

    private void store(ResumePoint point, List<ResumePoint> next) throws InterruptedException {
        List<ResumePoint> points = new ArrayList<>(List.of(point));
        int step = Math.ceilDiv(next.size() + 1, ResumeToken.POINTS);
        for (int i = step - 1; i < next.size(); i += step) {
            points.add(next.get(i));
        }
        Bytes content = new Checkpoints(scope, points).encode();
        long drawn = ResumeToken.recordNumber(point.position(), ThreadLocalRandom.current());
        if (records.tryCreate(drawn, content)) {
            number = drawn;
            stored = Checkpoints.decode(content).points();
            unrecorded = 0;
        } else {
            retryAt = reached + Math.clamp(reached, MIN_EVENTS, MAX_EVENTS);
        }
    }

    /** The ID of the latest stored point that a point covers, or else of its position. */
    private String idOf(ResumePoint point) {
        for (int i = stored.size() - 1; i >= 0 && point.isInCatchUpOf(stored.get(i)); i--) {
            if (point.covers(stored.get(i))) {
                return ResumeToken.ofRecord(number, i);
            }
        }
        return tokens.of(point.position());
    }
}
