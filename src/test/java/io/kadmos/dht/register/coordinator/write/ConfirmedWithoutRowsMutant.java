package io.kadmos.dht.register.coordinator.write;

import java.util.List;

import io.kadmos.dht.message.Response;
import io.kadmos.dht.record.Member;

/** Mutant: a promise confirms an early ACCEPT although its member has other idempotency records. */
final class ConfirmedWithoutRowsMutant {

    private ConfirmedWithoutRowsMutant() {}

    static EarlyAccept.Verdict judge(EarlyAccept early, Member member, Response.Promised promise) {
        return new EarlyAccept(early.far(), early.basis(), early.proposal(), List.of()).judge(member, promise);
    }
}
