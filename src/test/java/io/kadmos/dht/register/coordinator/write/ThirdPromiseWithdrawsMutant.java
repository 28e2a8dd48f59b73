package io.kadmos.dht.register.coordinator.write;

import io.kadmos.dht.message.Response;
import io.kadmos.dht.record.Member;

/** Mutant: the third member's promise withdraws an early ACCEPT. */
final class ThirdPromiseWithdrawsMutant {

    private ThirdPromiseWithdrawsMutant() {}

    static EarlyAccept.Verdict judge(EarlyAccept early, Member member, Response.Promised promise) {
        return early.judge(early.far(), promise);
    }
}
