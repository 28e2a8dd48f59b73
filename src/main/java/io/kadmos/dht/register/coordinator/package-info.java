/**
 * The gateway side of the registers (protocol.md R1, R6 to R13, R17). {@code RegisterClient} is the entry point for
 * single keys, and {@code RangeClient} for listings. They start the runs in {@code write}, {@code read} and
 * {@code listing}, which share the classes in {@code round}. Event loop only.
 */
@NullMarked
package io.kadmos.dht.register.coordinator;

import org.jspecify.annotations.NullMarked;
