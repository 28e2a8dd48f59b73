package io.kadmos.http.common;

import jakarta.servlet.http.HttpServletRequest;
import java.util.Optional;

import io.kadmos.dht.node.Consistency;
import io.kadmos.problem.Problem;
import io.kadmos.problem.Problem.Kind;
import io.kadmos.service.value.Lease;

/** Applies the row of an {@link HttpEndpoint} to a query, and words its refusals. */
record QueryCheck(HttpEndpoint endpoint, Query query) {

    static final String LEASE_ADVICE = "add {\"key\":\"LOCK\",\"lease\":\"LEASE\"} to the list \"if\" of a"
            + " transaction";

    /**
     * Checks all names.
     *
     * @throws Problem for the first one that the endpoint refuses
     */
    void run(HttpServletRequest request) {
        for (String name : query.names()) {
            Optional<Parameter> known = Parameter.named(name);
            if (known.map(endpoint::treatment).equals(Optional.of(ParameterHandling.HONOURED))) {
                continue;
            }
            known.ifPresent(this::check);
            ForeignParameters.check(name, endpoint, request);
            if (endpoint == HttpEndpoint.PLAIN_POST) {
                ParameterNames.refuseNearMiss(name, HttpEndpoint.UPDATE.rules().spelled());
                throw Problem.invalid(Kind.BAD_REQUEST, "a query parameter", name, "ttl, ID or lockKey in a POST that"
                        + " stores a value; to update a value, use ?add=5, ?append or ?touch&ttl=30s");
            }
            ParameterNames.refuseNearMiss(name, endpoint.rules().spelled());
        }
    }

    /** The lease arrives in this header, so a client may send it back and expect a guarded write. */
    static void refuseLeaseHeader(HttpServletRequest request) {
        String lease = request.getHeader("Kadmos-Lease");
        if (lease != null && Lease.isWellFormed(lease)) {
            throw new Problem(Kind.BAD_REQUEST, "the header Kadmos-Lease is not supported on a request; to guard a"
                    + " write, " + LEASE_ADVICE);
        }
    }

    private void check(Parameter parameter) {
        if (endpoint.rules().listed().get(parameter) == ParameterHandling.IGNORED) {
            var _ = parameter == Parameter.CONSISTENCY ? query.consistency() : query.once(parameter);
        } else if (endpoint.treatment(parameter) == ParameterHandling.REFUSED) {
            refusal(parameter).ifPresent(detail -> {
                throw new Problem(Kind.BAD_REQUEST, detail);
            });
        }
    }

    /** Why a refused parameter fails the request; empty if it asks for nothing. */
    private Optional<String> refusal(Parameter parameter) {
        if (parameter == Parameter.CONSISTENCY) {
            return Optional.of("consistency=local is supported only for reading a single key")
                    .filter(_ -> query.consistency() == Consistency.LOCAL);
        }
        if (parameter == Parameter.BEFORE && endpoint == HttpEndpoint.DAV_WRITE) {
            return Optional.of("the query parameter \"before\" is not supported on this request; to delete a range,"
                    + " list its keys and delete them in a batch");
        }
        return switch (parameter.role()) {
            case HARMLESS -> Optional.empty(); // a near miss, or in a plain POST
            case EFFECT, TARGET -> Optional.of("the query parameter \"" + parameter.text() + "\" is not"
                    + " supported on this request").filter(_ -> endpoint != HttpEndpoint.PLAIN_POST);
            case GUARD -> Optional.of("\"lockKey\" with \"ID\" is not supported on this request; " + guardAdvice())
                    .filter(_ -> endpoint.rules().isWrite() && query.hasGuard());
            case LEASE -> query.once(parameter).filter(Lease::isWellFormed)
                    .map(_ -> "a request with a lease must be POST ?renew=LEASE&ttl=30s or POST ?unlock=LEASE; to guard"
                            + " a write, " + LEASE_ADVICE);
        };
    }

    private String guardAdvice() {
        return endpoint == HttpEndpoint.WRITING_TRANSACTION
                ? LEASE_ADVICE
                : "a write under a lock must be a PUT, a POST that stores or updates, a PATCH or a DELETE of one key"
                        + " under /kv/, or you can " + LEASE_ADVICE;
    }
}
