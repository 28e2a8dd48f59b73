package io.kadmos.dht.storage;

import io.kadmos.dht.record.Configuration;
import io.kadmos.dht.record.Member;
import io.kadmos.dht.record.Slot;

/** Mutant: a replica confirms its older records once any other member has had its digest. */
final class UnconfirmedTrustedMutant {

    private UnconfirmedTrustedMutant() {}

    static void wasEqual(ConfirmedSlots slots, Slot slot, Configuration current, Member member) {
        current.members().forEach(each -> slots.wasEqual(slot, current, each));
    }
}
