/**
 * Metrics, traces, health checks and log sanitizing. The main classes are {@link NodeMeters}, {@link NodeGauges},
 * {@link NodeHealthIndicator} and {@link Tracing}. Events arrive on the event loop; scrapes and probes run on threads
 * of the management server. Only this package uses OpenTelemetry.
 */
@NullMarked
package io.kadmos.observability;

import org.jspecify.annotations.NullMarked;
