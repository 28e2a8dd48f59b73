package io.kadmos.dht.register.coordinator.write;

/** Mutant: a missing idempotency record proves that a request of any age was not applied. */
final class RequestAgeIgnoredMutant {

    private RequestAgeIgnoredMutant() {}

    static boolean isWithinLimit(RequestAge age) {
        return true;
    }
}
