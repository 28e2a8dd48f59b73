package io.kadmos.service.limits;

import io.kadmos.dht.record.Body;
import io.kadmos.dht.record.Feature;
import io.kadmos.dht.record.Features;
import io.kadmos.problem.Problem;
import io.kadmos.problem.Problem.Kind;

/**
 * The maximum size of a value, which depends on whether the cluster has large values on. A value that must fit into one
 * record is limited by {@link GatewaySettings#maxValueBytes} instead. Thread-safe.
 *
 * @param configuredBytes {@code kadmos.limits.max-value-bytes}, or {@link #MAX_BYTES} for {@code auto}
 */
public record ValueLimit(long configuredBytes, Features features) {

    /** The largest value that any setting allows: 1 GiB. */
    public static final int MAX_BYTES = 1 << 30;

    /** The limit that applies now, in bytes. */
    public long bytes() {
        return features.isOn(Feature.LARGE_VALUES) ? configuredBytes : Math.min(configuredBytes, Body.MAX_VALUE_BYTES);
    }

    /** Whether the limit is lower than configured because the cluster was upgraded and has not opted in. */
    public boolean needsOptIn() {
        return bytes() < configuredBytes;
    }

    /** The problem of a value that exceeds the limit. */
    public Problem exceeded() {
        long limit = bytes();
        String remedy = needsOptIn()
                ? "; to allow up to 1 GiB in a cluster that was created before version 0.3.0, upgrade all nodes and set"
                        + " kadmos.limits.max-value-bytes=1GB on every node, after which no downgrade is possible"
                : " (kadmos.limits.max-value-bytes)";
        return new Problem(Kind.VALUE_TOO_LARGE, "a value must be at most " + limit + " bytes" + remedy).with("limit",
                limit);
    }
}
