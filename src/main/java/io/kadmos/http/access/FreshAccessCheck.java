package io.kadmos.http.access;

import jakarta.servlet.http.HttpServletRequest;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.springframework.stereotype.Component;

import io.kadmos.dht.node.Consistency;
import io.kadmos.http.common.HttpEndpoint;
import io.kadmos.http.common.KeyPath;
import io.kadmos.http.common.Query;
import io.kadmos.http.common.Routes;
import io.kadmos.problem.Problem;
import io.kadmos.service.document.AccessGate;

/**
 * Decides which requests wait while this node's copy of the stored tokens and policies is not fresh (protocol.md D3).
 * A route that is not listed here waits. Thread-safe.
 */
@Component
record FreshAccessCheck(AccessGate gate, Routes routes) {

    /** What an operator needs during an outage, besides monitoring. */
    private static final Pattern WITHOUT_QUORUM = Pattern.compile(
            "/cluster/(drain|recover|damaged|nodes/\\w+/give-up)|/auth/(whoami|session)|/demo(/[\\w-]+){0,3}");
    private static final Set<String> READS = Set.of("GET", "HEAD", "OPTIONS", "PROPFIND");

    /**
     * Returns when the request's token may be checked.
     *
     * @throws Problem if that is impossible by the deadline
     */
    void awaitTokens(HttpServletRequest request) {
        if (!gate.tryPass()) {
            if (!TokenAuthorization.isMonitoring(request) && !isLocalRead(request)) {
                await(request);
            }
            gate.passWithoutQuorum();
        }
    }

    /** The same without authentication. Policies do not restrict reads. */
    void awaitPolicies(HttpServletRequest request) {
        String path = request.getRequestURI();
        if (!gate.tryPass() && (!READS.contains(request.getMethod()) || path.equals(StoredAccessController.POLICIES))) {
            await(request);
        }
    }

    private void await(HttpServletRequest request) {
        String path = request.getRequestURI();
        if (path.equals(KeyPath.TRANSACTIONS)) {
            gate.passOperation("transaction");
        } else if (routes.frontEnd(path).isPresent()) {
            gate.passOperation(operation(request));
        } else if (!WITHOUT_QUORUM.matcher(path).matches()) {
            gate.pass();
        }
    }

    /** The label in metrics, as far as the request line shows it. */
    private static String operation(HttpServletRequest request) {
        return switch (request.getMethod()) {
            case "GET", "HEAD", "OPTIONS" -> request.getRequestURI().equals(KeyPath.PREFIX) ? "list" : "get";
            case "PROPFIND" -> "list";
            case "PUT" -> "put";
            case "DELETE" -> "delete";
            default -> "update";
        };
    }

    /** A write ignores the parameter, so the parameter alone must exempt nothing. */
    private static boolean isLocalRead(HttpServletRequest request) {
        try {
            return HttpEndpoint.of(request).equals(Optional.of(HttpEndpoint.READ))
                    && Query.of(request).consistency() == Consistency.LOCAL;
        } catch (Problem _) { // the handler reports the invalid query, after the token has been checked
            return false;
        }
    }
}
