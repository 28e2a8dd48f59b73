/**
 * How a node leaves its slots (protocol.md T10–T12). {@code Drain} announces the departure and tracks it,
 * {@code Retirement} waits for the new members, {@code ReadBack} verifies their values, and {@code Eraser} deletes the
 * rows. Event loop only.
 */
@NullMarked
package io.kadmos.dht.slot.departure;

import org.jspecify.annotations.NullMarked;
