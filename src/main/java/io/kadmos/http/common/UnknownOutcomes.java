package io.kadmos.http.common;

import jakarta.servlet.http.HttpServletRequest;

import io.kadmos.problem.Problem;

/**
 * Chooses the status of an unknown outcome. HTTP libraries and {@code curl --retry} repeat a request after a 503. That
 * would apply an update twice, and make a conditional write fail because of its own first attempt. Stateless.
 */
final class UnknownOutcomes {

    /**
     * Known from Cloudflare as "unknown error". curl also repeats 500, 502 and 504. No status helps with a library that
     * repeats every 5xx, such as go-retryablehttp, so its writes need an idempotency key.
     */
    private static final int DO_NOT_REPEAT = 520;

    private UnknownOutcomes() {}

    /** The same problem, with a status that few clients repeat if the request must not be repeated. */
    static Problem withSafeStatus(Problem problem, HttpServletRequest request) {
        return problem.kind() == Problem.Kind.OUTCOME_UNKNOWN && request.getHeader("Idempotency-Key") == null
                && !Boolean.TRUE.equals(problem.members("").get("retryable")) && dependsOnCurrentValue(request)
                        ? problem.withStatus(DO_NOT_REPEAT)
                        : problem;
    }

    /** Locks and leases recognize their holder, and Terraform repeats a guarded write with the same state. */
    private static boolean dependsOnCurrentValue(HttpServletRequest request) {
        return switch (HttpEndpoint.of(request).orElseThrow()) {
            case UPDATE, PATCH, TRANSACTION -> true;
            case PUT, PLAIN_POST, DELETE, TRANSFER, DAV_WRITE -> request.getHeader("If-Match") != null
                    || request.getHeader("If-None-Match") != null
                    || "F".equalsIgnoreCase(request.getHeader("Overwrite"));
            default -> false;
        };
    }
}
