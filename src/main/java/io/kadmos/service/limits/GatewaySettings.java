package io.kadmos.service.limits;

import java.time.Duration;
import java.util.Objects;

/**
 * The limits of the gateway.
 *
 * @param requestDeadline the maximum time from the admission of a complete request to the response
 * @param maxInFlight the maximum number of concurrent requests
 * @param requestsPerSecond the rate limit per client; 0 for no limit
 * @param maxValueBytes the maximum size of a value in one record, at most 1 MiB; see {@link ValueLimit}
 */
public record GatewaySettings(Duration requestDeadline, int maxInFlight, int requestsPerSecond, int maxValueBytes,
        int maxKeyBytes) {

    /** Requires the deadline. */
    public GatewaySettings {
        Objects.requireNonNull(requestDeadline);
    }
}
