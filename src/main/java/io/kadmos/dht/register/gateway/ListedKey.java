package io.kadmos.dht.register.gateway;

import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

import io.kadmos.dht.quorum.Votes;
import io.kadmos.dht.record.Ballot;
import io.kadmos.dht.record.Configuration;
import io.kadmos.dht.record.Member;
import io.kadmos.dht.record.Summary;

/**
 * What members of a slot list about one key, and whether that is what a read would find (protocol.md R21). Pure.
 */
final class ListedKey {

    private ListedKey() {}

    /** What the members' words prove. */
    sealed interface Verdict {

        /** The key has this value. */
        record Value(Summary summary) implements Verdict {}

        /** The key has no value; maybe because its time was over. */
        record Nothing(boolean isExpired) implements Verdict {}

        /** Only a read can tell. */
        record Open() implements Verdict {}
    }

    /**
     * Judges a key.
     *
     * @param told what each member holds that told it; empty if it holds no row. A member whose row is damaged tells
     *     nothing
     */
    static Verdict judge(Configuration configuration, Map<Member, Optional<Summary>> told) {
        Ballot floor = Ballot.absentIn(configuration.epoch());
        Ballot newest = told.values().stream().map(row -> accepted(row, floor)).max(Comparator.naturalOrder())
                .orElse(floor);
        Votes alike = Votes.cast(configuration, member -> {
            Optional<Summary> row = told.get(member);
            return row != null && accepted(row, floor).equals(newest);
        });
        if (newest.epoch() == floor.epoch() && alike.isWon()) {
            return verdict(told.getOrDefault(alike.granting().iterator().next(), Optional.empty()));
        }
        boolean isOfThisEpoch = floor.isBelow(newest);
        return isOfThisEpoch || told.size() < configuration.members().size() ? new Verdict.Open() : unanimous(told);
    }

    /** No member has a record of the present epoch. Where all hold the same value, or none, no quorum finds another. */
    private static Verdict unanimous(Map<Member, Optional<Summary>> told) {
        Set<Optional<Object>> values = told.values().stream()
                .map(row -> row.filter(Summary::hasValue).<Object>map(value -> value.header().version()))
                .collect(Collectors.toSet());
        return values.size() == 1 ? verdict(told.values().iterator().next()) : new Verdict.Open();
    }

    private static Ballot accepted(Optional<Summary> row, Ballot floor) {
        return row.map(summary -> summary.header().accepted()).orElse(floor);
    }

    private static Verdict verdict(Optional<Summary> row) {
        return row.filter(Summary::hasValue).<Verdict>map(Verdict.Value::new)
                .orElseGet(() -> new Verdict.Nothing(
                        row.filter(tombstone -> tombstone.header().version().isOfExpiry()).isPresent()));
    }
}
