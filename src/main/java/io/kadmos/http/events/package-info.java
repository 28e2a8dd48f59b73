/**
 * Cluster events for operators, {@code GET /cluster/events}. The event loop calls {@code EventFeed}, and an
 * {@code EventStream} writes to each subscriber on a virtual thread.
 */
@NullMarked
package io.kadmos.http.events;

import org.jspecify.annotations.NullMarked;
