/**
 * The requests and outcomes of operations on keys: {@code Mutation} and {@code Conditions} describe a write, and
 * {@code ReadOutcome}, {@code WriteOutcome} and {@code RangeOutcome} are the results. These types are immutable and
 * thread-safe. {@code Subscriber} and {@code WatchHandle} are the interfaces for watching keys.
 */
@NullMarked
package io.kadmos.dht.register;

import org.jspecify.annotations.NullMarked;
