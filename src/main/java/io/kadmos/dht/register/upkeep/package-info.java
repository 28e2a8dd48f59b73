/**
 * Background maintenance of a replica's rows (protocol.md R15, R16, G1 to G6): {@code Repair} for anti-entropy,
 * {@code CorruptionRepair} for corrupt rows, {@code ExpirySweeper} for expired values and {@code TombstoneCollection}.
 * Event loop only.
 */
@NullMarked
package io.kadmos.dht.register.upkeep;

import org.jspecify.annotations.NullMarked;
