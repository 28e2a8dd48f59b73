package io.kadmos.dht.register.coordinator.read;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.WeakHashMap;

import io.kadmos.dht.message.Response;
import io.kadmos.dht.record.Member;
import io.kadmos.dht.register.coordinator.read.QuorumRead.Step;
import io.kadmos.dht.register.coordinator.round.ReplicaValue;

/** Mutant: a read returns the newest record of a quorum without an identity round, although the members disagree. */
final class ReadWithoutIdentityRoundMutant {

    private static final int EPOCH = 1;
    private static final Map<QuorumRead, List<ReplicaValue>> RESPONSES = Collections
            .synchronizedMap(new WeakHashMap<>());

    private ReadWithoutIdentityRoundMutant() {}

    static Step responded(QuorumRead read, Member member, Response response) {
        Step step = read.responded(member, response);
        List<ReplicaValue> responses = RESPONSES.computeIfAbsent(read, _ -> new ArrayList<>());
        if (response instanceof Response.Current(var header, var body, _)) {
            responses.add(new ReplicaValue(header, body));
        }
        boolean undecided = step instanceof Step.Wait || step instanceof Step.Disagreement;
        return undecided && read.hasQuorum()
                ? new Step.Agreed(responses.stream().reduce((a, b) -> ReplicaValue.newer(a, b, EPOCH)).orElseThrow(),
                        Set.of(member))
                : step;
    }
}
