package io.kadmos.dht.register.coordinator.write;

import io.kadmos.dht.record.Member;
import io.kadmos.dht.register.coordinator.round.ReplicaValue;

/** Mutant: the third member's promise withdraws an early ACCEPT. */
final class ThirdPromiseWithdrawsMutant {

    private ThirdPromiseWithdrawsMutant() {}

    static EarlyAccept.Verdict judge(EarlyAccept early, Member member, ReplicaValue held, boolean isFull) {
        return early.judge(early.far(), held, isFull);
    }
}
