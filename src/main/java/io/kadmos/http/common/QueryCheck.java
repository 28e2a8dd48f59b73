package io.kadmos.http.common;

import jakarta.servlet.http.HttpServletRequest;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

import io.kadmos.dht.node.Consistency;
import io.kadmos.problem.Problem;
import io.kadmos.problem.Problem.Kind;
import io.kadmos.service.value.Lease;

/** Applies the row of an {@link HttpEndpoint} to a query, and words its refusals. */
record QueryCheck(HttpEndpoint endpoint, Query query) {

    /**
     * The names that even a read refuses. One that selects a write shows that the client forgot its method. A misspelt
     * "lockKey" must fail Terraform's read of its state, because the write comes after the changes have been applied.
     */
    private static final Pattern OF_WRITE = Pattern
            .compile("add|append|touch|renew|unlock|(?!lockKey$)(?i:lock.*|[lock]{3,5}[-_]?key)");
    /** The parameter with which jQuery and others bypass caches. */
    private static final String CACHE_BUSTER = "_";
    private static final String LEASE_ADVICE = "; to guard a write with a lease, add"
            + " {\"key\":\"LOCK\",\"lease\":\"LEASE\"} to the list \"if\" of a transaction";

    /**
     * Checks all names.
     *
     * @throws Problem for the first one that the endpoint refuses
     */
    void run() {
        for (String name : query.names()) {
            ParameterHandling handling = handling(endpoint.rules(), name);
            if (name.equals(Parameter.CONSISTENCY.text()) && handling != ParameterHandling.HONOURED) {
                if (query.consistency() == Consistency.LOCAL && handling == ParameterHandling.REFUSED) {
                    throw new Problem(Kind.BAD_REQUEST, "consistency=local is supported only for reading a single key");
                }
            } else if (handling == ParameterHandling.REFUSED) {
                throw refusal(name);
            }
        }
    }

    static ParameterHandling handling(ParameterRules rules, String name) {
        Optional<Parameter> known = Parameter.named(name);
        if (known.filter(rules.honoured()::contains).isPresent()) {
            return ParameterHandling.HONOURED;
        }
        boolean isIgnored = switch (rules.others()) {
            case REFUSED -> name.equals(CACHE_BUSTER) || known.filter(rules.ignored()::contains).isPresent();
            case IGNORED_UNLESS_OF_WRITE -> !OF_WRITE.matcher(name).matches();
            case UNCHECKED -> true;
        };
        return isIgnored ? ParameterHandling.IGNORED : ParameterHandling.REFUSED;
    }

    /** The lease arrives in this header, so a client may send it back and expect a guarded write. */
    static void refuseLeaseHeader(HttpServletRequest request) {
        String lease = request.getHeader("Kadmos-Lease");
        if (lease != null && Lease.isWellFormed(lease)) {
            throw new Problem(Kind.BAD_REQUEST, "the header Kadmos-Lease is not supported on a request" + LEASE_ADVICE);
        }
    }

    private Problem refusal(String name) {
        List<String> accepted = endpoint.rules().honoured().stream().map(Parameter::text).toList();
        String requirement = accepted.isEmpty()
                ? "omitted, because this request has no parameters"
                : "one of " + String.join(", ", accepted);
        return Problem.invalid(Kind.BAD_REQUEST, "the name of a query parameter", name, requirement + advice(name));
    }

    private String advice(String name) {
        if (endpoint.rules().others() != ParameterRules.Others.REFUSED) {
            return "; a write must have another method, and its guard must be spelt lockKey";
        }
        if (List.of("lease", "renew", "unlock", "lockKey").contains(name)) {
            return LEASE_ADVICE;
        }
        return switch (endpoint) {
            case PUT, UPDATE, PATCH, DELETE -> "; a condition must be in the header If-Match or If-None-Match";
            case PLAIN_POST -> "; to update a value, use ?add=5, ?append or ?touch&ttl=30s";
            default -> "";
        };
    }
}
