/**
 * Identifiers and addresses. {@code Id} is a point in the 160-bit key space, {@code Distance} is the XOR metric,
 * {@code Key} is a client's key, and {@code Contact} pairs a node ID with an {@code Endpoint}. All public types are
 * immutable and thread-safe.
 */
@NullMarked
package io.kadmos.dht.id;

import org.jspecify.annotations.NullMarked;
