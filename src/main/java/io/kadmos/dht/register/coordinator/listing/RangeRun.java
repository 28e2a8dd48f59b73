package io.kadmos.dht.register.coordinator.listing;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.record.Bytes;
import io.kadmos.dht.record.KeyRange;
import io.kadmos.dht.record.KeyRanges;
import io.kadmos.dht.register.FailureCause;
import io.kadmos.dht.register.ListingDetail;
import io.kadmos.dht.register.NotApplied;
import io.kadmos.dht.register.NotApplied.Reason;
import io.kadmos.dht.register.RangeOutcome;
import io.kadmos.dht.register.RangePage;
import io.kadmos.dht.register.RangePage.Entry;
import io.kadmos.dht.register.RangePage.Folder;
import io.kadmos.dht.register.RangePage.Found;
import io.kadmos.dht.register.coordinator.listing.KeysToRead.Resolution;
import io.kadmos.dht.register.coordinator.listing.RangeResponses.Candidate;
import io.kadmos.dht.register.coordinator.listing.RangeResponses.Merged;
import io.kadmos.dht.register.coordinator.round.Deadline;

/**
 * Lists the first keys of some ranges, range by range. It surveys the nodes, reads the keys on which their responses
 * differ, and queries a second time if the page is not full (protocol.md R21). It calls its listener once. Event loop
 * only.
 */
public final class RangeRun {

    /** After this many surveys, a partial page is returned. An empty page is not, while time remains. */
    private static final int SURVEYS_OF_A_PART = 2;
    /** Reading this many keys costs more than another survey. So does a page that has nothing else. */
    private static final int MANY_TOMBSTONES = 64;

    private final RangeContext context;
    private final KeyRanges asked;
    private final int limit;
    private final ListingDetail detail;
    private final Deadline deadline;
    private final Consumer<RangeOutcome> done;
    private final List<Entry> entries = new ArrayList<>();
    private KeyRanges left;
    private int surveys;

    public RangeRun(RangeContext context, KeyRanges asked, int limit, ListingDetail detail, Deadline deadline,
            Consumer<RangeOutcome> done) {
        this.context = context;
        this.asked = asked;
        this.limit = limit;
        this.detail = detail;
        this.deadline = deadline;
        this.done = done;
        this.left = asked;
    }

    /** Starts the run, which reports its outcome once. */
    public void start() {
        if (left.isEmpty()) {
            done.accept(new RangePage(entries, null));
            return;
        }
        surveys++;
        merge(survey(left.first()), merged -> {
            long undecided = merged.candidates().stream().filter(each -> !each.mayHaveValue()).count();
            if (undecided < Math.min(MANY_TOMBSTONES, limit - entries.size())) {
                readUndecided(merged);
                return;
            }
            // Probably one member of a bare quorum has hidden these tombstones before the other (protocol.md R33).
            Bytes first = Bytes.wrap(merged.candidates().getFirst().key().utf8());
            merge(survey(left.first().from(first)).withHiddenTombstones(), this::readUndecided);
        });
    }

    private RangeSurvey survey(KeyRange range) {
        return new RangeSurvey(context, range, limit - entries.size(), 0, detail, deadline);
    }

    private void merge(RangeSurvey survey, Consumer<Merged> merged) {
        survey.start(heard -> heard.ifPresentOrElse(merged, () -> end(survey.obstacle())));
    }

    private void readUndecided(Merged merged) {
        new KeysToRead(context, detail, deadline, reads -> addMerged(merged, reads))
                .read(merged.toRead(context.gateway().trustedTime()));
    }

    private void addMerged(Merged merged, Map<Key, Resolution> reads) {
        Bytes next = left.first().from();
        for (Candidate candidate : merged.candidates()) {
            Bytes behind = KeyRange.justAfter(candidate.key());
            if (KeyRange.compare(behind, next) <= 0) {
                continue; // in a folder that is already listed
            }
            if (reads.get(candidate.key()) instanceof Resolution.Unknown(var reason)) {
                left = left.from(next);
                end(reason);
                return;
            }
            Optional<Found> found = reads.get(candidate.key()) instanceof Resolution.Known(var value)
                    ? value
                    : candidate.found();
            next = found.map(value -> addToPage(value, candidate)).orElse(behind);
            if (found.isEmpty() && candidate.endsFolder()) {
                proceed(next); // some nodes omitted the remaining keys of the folder
                return;
            }
        }
        proceed(KeyRange.max(next, merged.until() == null ? left.first().end() : merged.until()));
    }

    /** Adds a key or its folder to the page, and returns the point after it. */
    private Bytes addToPage(Found found, Candidate candidate) {
        Bytes folder = candidate.folder();
        if (folder == null) {
            entries.add(found);
            return KeyRange.justAfter(candidate.key());
        }
        Bytes behind = KeyRange.afterPrefix(folder);
        entries.add(new Folder(KeyRange.lastBefore(behind)));
        return behind;
    }

    private void proceed(Bytes next) {
        int parts = left.parts().size();
        left = left.from(next);
        surveys = left.parts().size() == parts ? surveys : 0;
        boolean isEnough = entries.size() == limit || (surveys >= SURVEYS_OF_A_PART && !entries.isEmpty());
        if (isEnough || deadline.hasPassed()) {
            end(Reason.TIMED_OUT);
        } else {
            start();
        }
    }

    /** Returns the partial page, or the failure reason if the listing made no progress. */
    private void end(FailureCause reason) {
        if (left.isEmpty()) {
            done.accept(new RangePage(entries, null));
        } else {
            done.accept(next().<RangeOutcome>map(next -> new RangePage(entries, next))
                    .orElseGet(() -> new NotApplied(reason)));
        }
    }

    /**
     * The key or folder after which the rest of the range starts, if any. A key with the same name as its folder cannot
     * be used, because it would denote the whole folder. The listing then continues after the page's last entry.
     */
    private Optional<String> next() {
        if (left.equals(asked)) {
            return Optional.empty();
        }
        String last = KeyRange.lastBefore(left.first().from());
        return asked.after(last).equals(left)
                ? Optional.of(last)
                : Optional.of(entries).filter(reported -> !reported.isEmpty())
                        .map(reported -> reported.getLast().name());
    }
}
