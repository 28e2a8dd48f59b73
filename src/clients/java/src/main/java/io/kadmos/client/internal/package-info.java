/**
 * Failover, retries and resuming, which the Java client and the command line share. This package is not part of the
 * API, and may change in any release. {@code Nodes} repeats a {@code Request} until a node gives a {@code Response}.
 */
@NullMarked
package io.kadmos.client.internal;

import org.jspecify.annotations.NullMarked;
