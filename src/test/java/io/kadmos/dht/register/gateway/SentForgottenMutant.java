package io.kadmos.dht.register.gateway;

/** A mutant: a gateway says "not applied" of a write that it has sent to members. */
final class SentForgottenMutant {

    private SentForgottenMutant() {}

    static boolean isSent(Write operation) {
        return false;
    }
}
