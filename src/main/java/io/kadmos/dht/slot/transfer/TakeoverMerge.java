package io.kadmos.dht.slot.transfer;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.message.Response.TakeoverPage;
import io.kadmos.dht.message.RowDigest;
import io.kadmos.dht.quorum.Votes;
import io.kadmos.dht.record.Configuration;
import io.kadmos.dht.record.ConfigurationTransition;
import io.kadmos.dht.record.Member;

/**
 * Merges the pages that members hand over behind a key. For every key the record with the greatest accepted ballot
 * survives. Pages of sealed members are enough when every quorum of the previous epoch has one of these members; behind
 * a recovery, when all survivors have handed them over (protocol.md V4). The page of one member that is active in the
 * new epoch is enough too, because that member has merged as much before (protocol.md T1).
 *
 * <p>A key that a sealed member lacks counts as accepted there at the floor of that epoch, the implicit ballot of
 * absence. So a straggler of an older epoch loses, and a deleted key stays deleted (protocol.md T3).
 *
 * <p>A key that is damaged on some sealed pages needs so many readable ones that every quorum has one of their members;
 * behind a recovery one is enough. A key that is damaged at an active member is taken from the page of another one
 * (protocol.md T4). One that nobody can read stays damaged, if no member is new. Pure.
 */
final class TakeoverMerge {

    private final Member self;
    private final Configuration previous;
    private final Votes sealing;
    /** How many of the sealed pages must be able to read a key. */
    private final int readable;
    private final Map<Member, TakeoverPage> sealed = new LinkedHashMap<>();
    private final Map<Member, TakeoverPage> active = new LinkedHashMap<>();

    /**
     * A merge for a member of the next epoch. If it was a member of the previous epoch too, the merge of sealed pages
     * waits for its own page, so that none of its rows falls behind (protocol.md T2).
     *
     * @param sources how many members of the previous epoch must hand over their pages
     */
    TakeoverMerge(Member self, Configuration previous, int sources) {
        this.self = self;
        this.previous = previous;
        this.sealing = Votes.of(previous.members(), sources);
        boolean areAllNeeded = sources == previous.members().size();
        this.readable = areAllNeeded ? 1 : previous.half();
    }

    /** How many members of the previous epoch must hand over their pages. */
    static int sourcesOf(ConfigurationTransition taking) {
        Configuration previous = Objects.requireNonNull(taking.previous());
        return taking.isOfRecovery() ? previous.members().size() : previous.half();
    }

    /** A row that survives, and the member that has it. */
    record Winner(RowDigest row, Member holder) {}

    /**
     * All rows of a range that survive.
     *
     * @param upTo the last key of the range; null if it reaches to the end of the slot
     * @param damaged the keys whose damaged rows stay as they are
     */
    record Merged(List<Winner> winners, @Nullable Key upTo, Set<Key> damaged) {

        Merged {
            winners = List.copyOf(winners);
            damaged = Set.copyOf(damaged);
        }

        Merged(List<Winner> winners, @Nullable Key upTo) {
            this(winners, upTo, Set.of());
        }

        /** Whether the row of a key has to go unless it is among the winners. */
        boolean decides(Key key) {
            return covers(key) && !damaged.contains(key);
        }

        boolean covers(Key key) {
            return upTo == null || Key.BY_ID.compare(key, upTo) <= 0;
        }
    }

    /** Takes the page of one member. Returns the merge of all pages so far, if they are enough. */
    Optional<Merged> add(Member member, TakeoverPage page) {
        if (page.active()) {
            active.put(member, page);
            return merged(active, 1, 0);
        }
        if (sealing.grant(member)) {
            sealed.put(member, page);
        }
        boolean lacksOwn = previous.contains(self) && !sealing.hasGranted(self);
        return !sealing.isWon() || lacksOwn
                ? Optional.empty()
                : merged(sealed, readable, previous.epoch());
    }

    /**
     * When no page is to come: the merge without the keys that are damaged at every member. Each keeps its damaged row,
     * so such a key stays blocked and the others go on. A newcomer has no such row and would take the key for absent.
     */
    Optional<Merged> keepingDamage(List<Member> next) {
        Map<Member, TakeoverPage> all = new HashMap<>(sealed);
        all.putAll(active);
        TakeoverPage own = sealed.get(self);
        if (own == null || !previous.members().containsAll(next) || !all.keySet().containsAll(previous.members())) {
            return Optional.empty();
        }
        Set<Key> everywhere = own.damaged().stream()
                .filter(key -> all.values().stream().allMatch(page -> page.damaged().contains(key)))
                .collect(Collectors.toSet());
        Merged range = new Merged(List.of(), end(all), everywhere);
        Optional<Merged> ofActive = active.isEmpty() ? Optional.empty() : within(range, active, 1, 0);
        return ofActive.isEmpty() && sealing.isWon() ? within(range, sealed, readable, previous.epoch()) : ofActive;
    }

    /**
     * Merges pages.
     *
     * @param needed how many of them must be able to read a key
     * @param floor the epoch for which absence counts: a record that a page lacks survives only if it is not older
     */
    Optional<Merged> merged(Map<Member, TakeoverPage> pages, int needed, int floor) {
        return within(new Merged(List.of(), end(pages)), pages, needed, floor);
    }

    private Optional<Merged> within(Merged range, Map<Member, TakeoverPage> pages, int needed, int floor) {
        Map<Key, List<Winner>> candidates = new TreeMap<>(Key.BY_ID);
        List<Member> members = List.copyOf(pages.keySet());
        Map<Key, Votes> readers = new HashMap<>();
        pages.forEach((member, page) -> {
            page.rows().stream().filter(row -> range.covers(row.key())).forEach(row -> candidates
                    .computeIfAbsent(row.key(), _ -> new ArrayList<>()).add(new Winner(row, member)));
            page.damaged().stream().filter(range::decides)
                    .forEach(key -> readers.computeIfAbsent(key, _ -> Votes.of(members, needed)).deny(member));
        });
        if (readers.values().stream().anyMatch(Votes::isLost)) {
            return Optional.empty();
        }
        List<Winner> winners = new ArrayList<>();
        candidates.forEach((key, held) -> {
            Votes able = readers.get(key);
            boolean isMissingSomewhere = held.size() < (able == null ? pages.size() : able.possible());
            Winner best = best(held);
            if (!isMissingSomewhere || Integer.compareUnsigned(best.row().accepted().epoch(), floor) >= 0) {
                winners.add(best);
            }
        });
        return Optional.of(new Merged(winners, range.upTo(), range.damaged()));
    }

    private Winner best(List<Winner> held) {
        Comparator<Winner> byBallot = Comparator.comparing(winner -> winner.row().accepted());
        return held.stream().max(byBallot.thenComparing(winner -> winner.holder().equals(self))).orElseThrow();
    }

    /** The last key that all pages cover; null if they reach to the end of the slot. */
    private static @Nullable Key end(Map<Member, TakeoverPage> pages) {
        return pages.values().stream().filter(TakeoverPage::more).map(TakeoverMerge::last).min(Key.BY_ID).orElse(null);
    }

    private static Key last(TakeoverPage page) {
        return Stream.concat(page.rows().stream().map(RowDigest::key), page.damaged().stream()).max(Key.BY_ID)
                .orElseThrow();
    }
}
