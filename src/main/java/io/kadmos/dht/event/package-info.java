/**
 * The events that a node publishes, as subtypes of the sealed interface {@code NodeEvent}. The core publishes each
 * event once, on the event loop. Metrics, the console and the simulator's invariant checks listen to them.
 */
@NullMarked
package io.kadmos.dht.event;

import org.jspecify.annotations.NullMarked;
