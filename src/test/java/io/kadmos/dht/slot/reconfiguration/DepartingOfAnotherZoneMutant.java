package io.kadmos.dht.slot.reconfiguration;

import java.util.List;
import java.util.Optional;

import io.kadmos.dht.record.Member;

/** Mutant: a joining replica replaces the farthest member, whatever its zone. */
final class DepartingOfAnotherZoneMutant {

    private DepartingOfAnotherZoneMutant() {}

    static Optional<Member> departingFor(TargetMoves moves, Member joining, List<Member> current) {
        return current.stream().filter(member -> !moves.target().contains(member)).max(moves.nearestFirst());
    }
}
