/** Tests of reads, writes, listings and expiry in simulated clusters. */
@NullMarked
package io.kadmos.simulation.keys;

import org.jspecify.annotations.NullMarked;
