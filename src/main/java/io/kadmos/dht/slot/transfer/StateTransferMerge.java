package io.kadmos.dht.slot.transfer;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.message.Response.StateTransferPage;
import io.kadmos.dht.message.RowDigest;
import io.kadmos.dht.quorum.Votes;
import io.kadmos.dht.record.Configuration;
import io.kadmos.dht.record.Member;

/**
 * Merges the pages of rows that members list for a state transfer. For each key, the record with the highest accepted
 * ballot survives.
 *
 * <p>
 * The merge must include every chosen record. A chosen record is on a quorum of the previous epoch, so pages of sealed
 * members are sufficient once every quorum contains one of those members. After a recovery, the pages of all survivors
 * are needed (protocol.md V4). The page of one member that is already active in the new epoch is also sufficient,
 * because that member has done such a merge itself (protocol.md T1).
 *
 * <p>
 * The merge must also not resurrect a deleted key whose tombstone was collected. So a key that a sealed member lacks
 * counts as accepted there at the floor of that epoch, and beats any leftover record of an older epoch
 * (protocol.md T3).
 *
 * <p>
 * A corrupt row is neither present nor absent. A key that is corrupt on some sealed pages needs enough readable pages
 * to intersect every quorum, or one readable page after a recovery. A key that is corrupt on an active member is taken
 * from another member's page (protocol.md T4). A key that nobody can read stays corrupt, provided that no member is
 * new. This class does no I/O.
 */
final class StateTransferMerge {

    private final Member self;
    private final Configuration previous;
    private final Votes sealing;
    /** How many of the sealed pages must be able to read a key. */
    private final int readable;
    private final Map<Member, StateTransferPage> sealed = new LinkedHashMap<>();
    private final Map<Member, StateTransferPage> active = new LinkedHashMap<>();

    /**
     * A merge for a member of the next epoch. If it was also a member of the previous epoch, a merge of sealed pages
     * waits for its own page, so that none of its rows regresses (protocol.md T2).
     *
     * @param sources how many members of the previous epoch must list their pages
     */
    StateTransferMerge(Member self, Configuration previous, int sources) {
        this.self = self;
        this.previous = previous;
        this.sealing = Votes.of(previous.members(), sources);
        boolean areAllNeeded = sources == previous.members().size();
        this.readable = areAllNeeded ? 1 : previous.half();
    }

    /** A row that survives, and the member that has it. */
    record Winner(RowDigest row, Member holder) {}

    /**
     * All rows of a range that survive.
     *
     * @param upTo the last key of the range; null if it reaches the end of the slot
     * @param corrupt the keys whose corrupt rows stay unchanged
     */
    record Merged(List<Winner> winners, @Nullable Key upTo, Set<Key> corrupt) {

        Merged {
            winners = List.copyOf(winners);
            corrupt = Set.copyOf(corrupt);
        }

        Merged(List<Winner> winners, @Nullable Key upTo) {
            this(winners, upTo, Set.of());
        }

        /** Whether a key's row must be erased unless it is among the winners. */
        boolean decides(Key key) {
            return covers(key) && !corrupt.contains(key);
        }

        boolean covers(Key key) {
            return upTo == null || Key.BY_ID.compare(key, upTo) <= 0;
        }
    }

    /** Adds one member's page. Returns the merge if the pages so far are sufficient. */
    Optional<Merged> add(Member member, StateTransferPage page) {
        if (page.active()) {
            active.put(member, page);
            return merged(active, 1, 0);
        }
        if (sealing.grant(member)) {
            sealed.put(member, page);
        }
        return areSealedPagesEnough() ? merged(sealed, readable, previous.epoch()) : Optional.empty();
    }

    private boolean areSealedPagesEnough() {
        return sealing.isWon() && (!previous.contains(self) || sealing.hasGranted(self));
    }

    /**
     * The merge when no further page will arrive. If neither the active nor the sealed members can read all keys, it
     * ends at the first corrupt key, so that the next page can take the next one from the other members.
     */
    Optional<Merged> keepingCorruption(List<Member> next) {
        Map<Member, StateTransferPage> all = new HashMap<>(sealed);
        all.putAll(active);
        Merged whole = new Merged(List.of(), end(all), corruptEverywhere(all, next));
        return fromEitherSources(whole).or(() -> all.values().stream().flatMap(page -> page.corrupt().stream())
                .filter(whole::decides).min(Key.BY_ID)
                .flatMap(first -> fromEitherSources(new Merged(List.of(), first, whole.corrupt()))));
    }

    /**
     * The keys that are corrupt on every member. Each member keeps its corrupt row, so such a key stays blocked while
     * the others are served. This is impossible with a joining replica, which has no such row and would treat the key
     * as absent.
     */
    private Set<Key> corruptEverywhere(Map<Member, StateTransferPage> all, List<Member> next) {
        StateTransferPage own = sealed.get(self);
        if (own == null || !previous.members().containsAll(next) || !all.keySet().containsAll(previous.members())) {
            return Set.of();
        }
        return own.corrupt().stream()
                .filter(key -> all.values().stream().allMatch(page -> page.corrupt().contains(key)))
                .collect(Collectors.toSet());
    }

    private Optional<Merged> fromEitherSources(Merged range) {
        Optional<Merged> ofActive = active.isEmpty() ? Optional.empty() : within(range, active, 1, 0);
        return ofActive.isEmpty() && areSealedPagesEnough()
                ? within(range, sealed, readable, previous.epoch())
                : ofActive;
    }

    /**
     * Merges pages.
     *
     * @param needed how many of the pages must be able to read a key
     * @param floor the epoch in which absence counts: a record that a page lacks survives only if it is not older
     */
    Optional<Merged> merged(Map<Member, StateTransferPage> pages, int needed, int floor) {
        return within(new Merged(List.of(), end(pages)), pages, needed, floor);
    }

    private Optional<Merged> within(Merged range, Map<Member, StateTransferPage> pages, int needed, int floor) {
        Map<Key, List<Winner>> candidates = new TreeMap<>(Key.BY_ID);
        List<Member> members = List.copyOf(pages.keySet());
        Map<Key, Votes> readers = new HashMap<>();
        pages.forEach((member, page) -> {
            page.rows().stream().filter(row -> range.covers(row.key())).forEach(row -> candidates
                    .computeIfAbsent(row.key(), _ -> new ArrayList<>()).add(new Winner(row, member)));
            page.corrupt().stream().filter(range::decides)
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
        return Optional.of(new Merged(winners, range.upTo(), range.corrupt()));
    }

    private Winner best(List<Winner> held) {
        Comparator<Winner> byBallot = Comparator.comparing(winner -> winner.row().accepted());
        return held.stream().max(byBallot.thenComparing(winner -> winner.holder().equals(self))).orElseThrow();
    }

    /** The last key that all pages cover; null if they reach to the end of the slot. */
    private static @Nullable Key end(Map<Member, StateTransferPage> pages) {
        return pages.values().stream().filter(StateTransferPage::more).map(StateTransferMerge::last).min(Key.BY_ID)
                .orElse(null);
    }

    private static Key last(StateTransferPage page) {
        return Stream.concat(page.rows().stream().map(RowDigest::key), page.corrupt().stream()).max(Key.BY_ID)
                .orElseThrow();
    }
}
