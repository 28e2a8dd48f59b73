package io.kadmos.dht.register.coordinator.write;

/** Mutant: a gateway reports "not applied" for a write that it has already sent to members. */
final class SentForgottenMutant {

    private SentForgottenMutant() {}

    static boolean isSent(Write operation) {
        return false;
    }
}
