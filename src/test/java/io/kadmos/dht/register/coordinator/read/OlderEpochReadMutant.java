package io.kadmos.dht.register.coordinator.read;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.stream.Collectors;

import io.kadmos.dht.message.Response;
import io.kadmos.dht.record.Ballot;
import io.kadmos.dht.record.Configuration;
import io.kadmos.dht.record.Member;
import io.kadmos.dht.register.coordinator.read.QuorumRead.Step;
import io.kadmos.dht.register.coordinator.round.ReplicaValue;
import io.kadmos.simulation.mutants.Private;

/** Mutant: a read returns the record that a quorum accepted in an older epoch, ignoring the other members. */
final class OlderEpochReadMutant {

    private OlderEpochReadMutant() {}

    private static final Map<QuorumRead, Map<Member, ReplicaValue>> HELD = new WeakHashMap<>();

    static Step responded(QuorumRead read, Member member, Response response) {
        Step step = read.responded(member, response);
        if (response instanceof Response.Current(var header, var body, _)) {
            Map<Member, ReplicaValue> all = HELD.computeIfAbsent(read, _ -> new HashMap<>());
            all.put(member, new ReplicaValue(header, body));
            int quorum = ((Configuration) Private.get(read, "configuration")).quorum();
            return step instanceof Step.Agreed || !read.hasQuorum() ? step : agreed(all, quorum).orElse(step);
        }
        return step;
    }

    /** Reports agreement as soon as a quorum of members has the same ballot. */
    private static Optional<Step> agreed(Map<Member, ReplicaValue> all, int quorum) {
        return all.values().stream().filter(held -> held.header() != null && held.hasBody()).<Step>mapMulti(
                (held, found) -> {
                    Ballot accepted = held.accepted(0);
                    Set<Member> holders = all.entrySet().stream()
                            .filter(each -> accepted.equals(each.getValue().accepted(0)))
                            .map(Map.Entry::getKey).collect(Collectors.toSet());
                    if (holders.size() >= quorum) {
                        found.accept(new Step.Agreed(held, holders));
                    }
                }).findFirst();
    }
}
