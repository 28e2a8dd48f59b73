/**
 * The data that nodes store and agree on, and its binary encoding. {@code StoredRecord}, {@code Ballot} and
 * {@code Version} describe a key's register; {@code Slot}, {@code Configuration} and {@code Member} describe its
 * replicas. All types are immutable and thread-safe, except {@code HybridClock}, which belongs to the event loop.
 */
@NullMarked
package io.kadmos.dht.record;

import org.jspecify.annotations.NullMarked;
