package io.kadmos.dht.register.coordinator.listing;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.message.Response;
import io.kadmos.dht.message.Response.Rows;
import io.kadmos.dht.message.Response.SalvagedRows;
import io.kadmos.dht.message.RowDigest;
import io.kadmos.dht.quorum.Votes;
import io.kadmos.dht.record.Configuration;
import io.kadmos.dht.record.ConfigurationTransition;
import io.kadmos.dht.record.Member;
import io.kadmos.dht.register.KeyPage;

/**
 * The union of the keys that a quorum of members lists. An acknowledged write is durable on a quorum, and any two
 * quorums share a member, so the key is listed (protocol.md R17). Pure: it takes the members' responses and returns the
 * next step. Event loop only.
 */
final class QuorumListing {

    private final Configuration configuration;
    private final List<Rows> listed = new ArrayList<>();
    /** Listings that may lack rows. They count only if no quorum lists all of its rows. */
    private final List<Rows> salvaged = new ArrayList<>();
    private final Votes votes;

    QuorumListing(Configuration configuration) {
        this.configuration = configuration;
        this.votes = Votes.of(configuration);
    }

    /** The next step, given the responses so far. */
    sealed interface Step {

        /** The listing needs more responses. */
        record Wait() implements Step {}

        /** A quorum has listed its rows. */
        record Complete(KeyPage page) implements Step {}

        /** A quorum is no longer possible. */
        record Impossible() implements Step {}

        /** The slot has a newer configuration. */
        record Moved(ConfigurationTransition newer) implements Step {}
    }

    Step responded(Member member, Response response) {
        return switch (response) {
            case Rows(var rows, var more) when more && rows.isEmpty() -> failed(member);
            case Rows rows -> {
                if (votes.grant(member)) {
                    listed.add(rows);
                }
                yield step();
            }
            case SalvagedRows(var rows, var more) when !more || !rows.isEmpty() -> {
                if (votes.deny(member)) {
                    salvaged.add(new Rows(rows, more));
                }
                yield step();
            }
            case Response.WrongEpoch(var newer) when newer.isAfter(configuration.epoch()) -> new Step.Moved(newer);
            default -> failed(member);
        };
    }

    Step failed(Member member) {
        votes.deny(member);
        return step();
    }

    private Step step() {
        return switch (votes.outcome()) {
            case WON -> new Step.Complete(union());
            case PENDING -> new Step.Wait();
            case LOST -> lost();
        };
    }

    private Step lost() {
        boolean isEnough = listed.size() + salvaged.size() + votes.open() >= configuration.quorum();
        if (salvaged.isEmpty() || !isEnough) {
            return new Step.Impossible();
        }
        if (votes.open() > 0) {
            return new Step.Wait();
        }
        listed.addAll(salvaged);
        return new Step.Complete(union().withGaps());
    }

    /**
     * The union, truncated at the first key after which some member has more rows. That member has listed its rows only
     * up to that key, so the union may be incomplete after it.
     */
    private KeyPage union() {
        TreeSet<Key> keys = new TreeSet<>(Key.BY_ID);
        listed.forEach(rows -> rows.rows().stream().map(RowDigest::key).forEach(keys::add));
        Set<Key> corrupt = listed.stream().flatMap(rows -> rows.rows().stream()).filter(RowDigest::isCorrupt)
                .map(RowDigest::key).collect(Collectors.toSet());
        Optional<Key> bound = listed.stream().filter(Rows::more)
                .map(rows -> rows.rows().getLast().key()).min(Key.BY_ID);
        return bound.map(last -> KeyPage.of(keys.headSet(last, true), corrupt, true))
                .orElseGet(() -> KeyPage.of(keys, corrupt, false));
    }
}
