package io.kadmos.dht.register.coordinator.read;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

import io.kadmos.dht.message.Response;
import io.kadmos.dht.quorum.Votes;
import io.kadmos.dht.record.Ballot;
import io.kadmos.dht.record.Configuration;
import io.kadmos.dht.record.ConfigurationTransition;
import io.kadmos.dht.record.Member;
import io.kadmos.dht.register.coordinator.round.ReplicaValue;

/**
 * The single round trip of a read, which checks whether a quorum agrees. If a quorum holds the highest accepted ballot
 * of the current epoch, or holds nothing, that is the result. A record of an older epoch is the result only if all
 * members hold it, or began the epoch with it. Otherwise an identity round must decide (protocol.md R8, R9, R34). Pure:
 * it takes the members' responses and returns the next step. Event loop only.
 */
final class QuorumRead {

    private final Configuration configuration;
    private final Map<Member, ReplicaValue> held = new LinkedHashMap<>();
    private final Votes replies;
    /** The ballot of the record with which all members began the epoch, if one of them knows it. */
    private @Nullable Ballot confirmed;

    QuorumRead(Configuration configuration) {
        this.configuration = configuration;
        this.replies = Votes.of(configuration);
    }

    /** The next step, given the responses so far. */
    sealed interface Step {

        /** The read needs more responses. */
        record Wait() implements Step {}

        /**
         * A quorum agrees.
         *
         * @param held what the quorum holds; the body may be missing
         * @param holders the members that hold it, body included
         */
        record Agreed(ReplicaValue held, Set<Member> holders) implements Step {}

        /** The responses of a quorum differ, or no quorum responds. */
        record Disagreement() implements Step {}

        /** The slot has a newer configuration. */
        record Moved(ConfigurationTransition newer) implements Step {}
    }

    Step responded(Member member, Response response) {
        return switch (response) {
            case Response.Current(var header, var body, var isConfirmed) -> {
                if (replies.grant(member)) {
                    held.put(member, new ReplicaValue(header, body));
                    confirmed = isConfirmed && header != null ? header.accepted() : confirmed;
                }
                yield step();
            }
            case Response.WrongEpoch(var newer) when newer.isAfter(configuration.epoch()) -> new Step.Moved(newer);
            default -> failed(member);
        };
    }

    Step failed(Member member) {
        replies.deny(member);
        return step();
    }

    /** Whether a quorum has responded, in agreement or not. */
    boolean hasQuorum() {
        return replies.isWon();
    }

    /** Whether only suspect members can still change the result of a quorum, so that waiting is probably futile. */
    boolean dependsOnlyOn(Predicate<Member> isSuspect) {
        return hasQuorum() && configuration.members().stream()
                .allMatch(member -> held.containsKey(member) || isSuspect.test(member));
    }

    /** Whether a member has returned a record of the current epoch, whose ACCEPT may still be reaching the others. */
    boolean sawCurrentEpoch() {
        return held.values().stream()
                .anyMatch(each -> each.header() != null && each.header().accepted().epoch() == configuration.epoch());
    }

    /** Whether a member has returned an unconfirmed record of an older epoch (protocol.md R9). */
    boolean sawOlderEpoch() {
        for (ReplicaValue each : held.values()) {
            if (each.header() != null && !quorumSuffices(each.header().accepted())) {
                return true;
            }
        }
        return false;
    }

    private Step step() {
        int epoch = configuration.epoch();
        ReplicaValue newest = null;
        for (ReplicaValue each : held.values()) {
            newest = newest == null ? each : ReplicaValue.newer(newest, each, epoch);
        }
        if (newest == null) {
            return replies.open() > 0 ? new Step.Wait() : new Step.Disagreement();
        }
        Ballot greatest = newest.accepted(epoch);
        Votes alike = replies.narrowed(member -> holds(member, greatest));
        int needed = quorumSuffices(greatest) ? configuration.quorum() : configuration.members().size();
        if (alike.granted() >= needed) {
            return new Step.Agreed(newest, alike.granting());
        }
        boolean mayAgree = replies.open() > 0 && (!hasQuorum() || alike.possible() >= needed);
        return mayAgree ? new Step.Wait() : new Step.Disagreement();
    }

    private boolean quorumSuffices(Ballot accepted) {
        return accepted.epoch() == configuration.epoch() || accepted.equals(confirmed);
    }

    private boolean holds(Member member, Ballot accepted) {
        ReplicaValue each = held.get(member);
        return each != null && each.accepted(configuration.epoch()).equals(accepted);
    }
}
