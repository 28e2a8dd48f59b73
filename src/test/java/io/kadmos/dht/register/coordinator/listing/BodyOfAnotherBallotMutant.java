package io.kadmos.dht.register.coordinator.listing;

import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

import io.kadmos.dht.record.Body;
import io.kadmos.dht.record.Summary;
import io.kadmos.dht.register.coordinator.listing.RangeResponses.Copy;

/** Mutant: a listing returns the body that a member sent, even if a quorum holds another record. */
final class BodyOfAnotherBallotMutant {

    private BodyOfAnotherBallotMutant() {}

    static @Nullable Body bodyOf(Summary proved, List<Copy> copies) {
        return copies.stream().map(copy -> copy.row().body()).filter(Objects::nonNull).findFirst().orElse(null);
    }
}
