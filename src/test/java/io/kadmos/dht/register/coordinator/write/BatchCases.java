package io.kadmos.dht.register.coordinator.write;

import static io.kadmos.dht.register.ThreeReplicaFixture.KEY;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

import io.kadmos.dht.message.Request;
import io.kadmos.dht.record.OpId;
import io.kadmos.dht.register.WriteOutcome;
import io.kadmos.dht.register.Written;

/** Sends updates that one round applies as a batch (protocol.md R20). */
public final class BatchCases {

    private BatchCases() {}

    /**
     * One addition is followed by several at the same moment. Returns whether their fencing tokens fail to rise; empty
     * if an addition fails, or if the later ones take more than one round.
     */
    public static Optional<Boolean> fencesOfABatch(long seed) {
        KeyedCounter counter = new KeyedCounter();
        List<WriteOutcome> outcomes = new ArrayList<>(counter.add(counter.newPlainWrite()));
        int batched = 2 + Math.floorMod(seed, 3);
        counter.replicas.first.asked.clear();
        outcomes.addAll(counter.add(Stream.generate(counter::newPlainWrite).limit(batched).toArray(OpId[]::new)));
        long rounds = counter.replicas.first.asked.stream()
                .filter(request -> request instanceof Request.Accept accept && accept.key().equals(KEY)).count();
        List<Long> fences = outcomes.stream().filter(Written.class::isInstance).map(Written.class::cast)
                .map(written -> written.applied().fence().orElseThrow()).toList();
        return rounds == 1 && fences.size() == 1 + batched
                ? Optional.of(!fences.equals(fences.stream().distinct().sorted().toList()))
                : Optional.empty();
    }
}
